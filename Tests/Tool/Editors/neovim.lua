-- What a user does in Neovim; Tests/Interop/real-editors runs it in a project with the fleet profiles/lab.
local function await(what, condition)
  assert(vim.wait(30000, condition, 20), what)
end

local function finding(code, buffer)
  return vim.iter(vim.diagnostic.get(buffer or 0)):find(function(found) return found.code == code end)
end

-- Types lines into a file that does not exist yet.
local function type_into(name, lines)
  vim.cmd.edit(vim.fn.fnameescape(name))
  vim.api.nvim_buf_set_lines(0, 0, -1, true, lines)
end

vim.o.swapfile = false
local mistyped = { "[Service]", "ExecStart=/bin/web", "Restrat=always" }
local names = {
  "deploy/web.service", "deploy/mail.service.in", "deploy/web.service.d/limits.conf",
  "etc/db.service.d/.#override.conf0123456789abcdef",
}
for _, name in ipairs(names) do
  type_into(name, mistyped)
  await("no finding in " .. name, function() return finding("SY001") end)
end

type_into("deploy/fixed.service", { "[Unit]", "After=web.service", "[Service]", "ExecStart=/bin/echo 😀é %Q" })
await("no finding behind an emoji", function() return finding("SY018") end)
local found = finding("SY018")
assert(vim.api.nvim_buf_get_text(0, found.lnum, found.col, found.end_lnum, found.end_col, {})[1] == "%Q")
vim.api.nvim_win_set_cursor(0, { found.lnum + 1, found.col })
vim.lsp.buf.code_action({ apply = true, filter = function(action) return action.title:find("^Fix SY018") end })
await("the finding stays after its fix", function() return not finding("SY018") end)
assert(vim.fn.getline(4) == "ExecStart=/bin/echo 😀é %%Q", vim.fn.getline(4))

vim.api.nvim_win_set_cursor(0, { 2, 8 })
vim.lsp.buf.definition()
await("no definition of a unit", function() return vim.fn.expand("%:t") == "web.service" end)

vim.cmd.edit("profiles/lab/nodes/node01.yaml")
vim.api.nvim_buf_set_lines(0, -1, -1, true, { "servcies: [web]" })
await("no finding in a profile", function()
  return vim.iter(vim.diagnostic.get(0)):any(function(other) return other.message:find("servcies") end)
end)
vim.fn.search([[roles: \[\zs]])
vim.lsp.buf.definition()
await("no definition of a role", function() return vim.fn.expand("%:t") == "server.yaml" end)
