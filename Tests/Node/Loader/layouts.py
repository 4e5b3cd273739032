"""Ways to lay out a program and its libraries. The real loader, and not this table, says which of them start."""

# `library PATH [OPTION]…` and `program [OPTION]…` link into the layout's directory. Each may need libone or libtwo.
PRELUDE = r"""
runpath=-Wl,--enable-new-dtags,-rpath, rpath=-Wl,--disable-new-dtags,-rpath,
library() { mkdir -p "$(dirname "$1")"; gcc -shared -Wl,--no-as-needed -L"$PARTS" "$PARTS/library.o" -o "$@"; }
program() { mkdir -p bin; gcc -Wl,--no-as-needed,--allow-shlib-undefined -L"$PARTS" "$PARTS/main.o" -o bin/app "$@"; }
patch() { printf "$3" | dd of="$1" bs=1 seek="$2" conv=notrunc status=none; }
variable() { echo "environment: {LD_LIBRARY_PATH: '$1'}" >>"$PROFILE"; }
variable_in_file() { echo "environment-file: {path: /etc$HOME.env, entries: {LD_LIBRARY_PATH: '$1'}}" >>"$PROFILE"; }
lib='$ORIGIN/../lib'
"""
PARTS = """
echo 'int value(void) { return 0; }' | gcc -xc -c -fPIC -o library.o -
echo 'int main(void) { return 0; }' | gcc -xc -c -o main.o -
echo 'int value(void); int call(void) { return value(); }' | gcc -xc -c -o caller.o -
for version in 1 2; do echo "V$version { value; };" >v$version; done
for name in one two cached uncached system; do library lib$name.so; done
library libversioned.so -Wl,--version-script,v2
"""

# $HOME is the layout's directory on the node, and $NODE is the node's root.
SAFE = {
    "plain": "program",
    "static": "program -static",
    "static-pie": "program -static-pie",
    "unused-path": "program $runpath$lib",
    "runpath": "library lib/libone.so; program -lone $runpath$lib",
    "rpath": "library lib/libone.so; program -lone $rpath$lib",
    "beside": "library bin/libone.so; program -lone $runpath'$ORIGIN'",
    "braces": "library lib/libone.so; program -lone $runpath'${ORIGIN}/../lib/'",
    "lib-token": "library lib/$(gcc -print-multiarch)/libone.so; program -lone $runpath'$ORIGIN/../$LIB'",
    "second-entry": "library lib/libone.so; program -lone $runpath/opt/none:$lib",
    "empty-entry": "library lib/libone.so; program -lone $runpath$lib:",
    "builders-home": "library lib/libone.so; program -lone $runpath/home/builder/lib:$lib",
    "absolute": "library lib/libone.so; program -lone $runpath$HOME/lib",
    "space": "library 'my lib/libone.so'; program -lone $runpath'$ORIGIN/../my lib'",
    "no-path": "library bin/libone.so; program -lone",
    "nowhere": "program -lone $runpath$lib",
    "wrong-directory": "library lib64/libone.so; program -lone $runpath$lib",
    "through-missing": "library lib/libone.so; program -lone $runpath'$ORIGIN/none/../../lib'",
    "through-file": "library lib/libone.so; program -lone $runpath'$ORIGIN/app/../../lib'",
    "origin-is-in-release": "library $NODE/opt/host/libone.so; program -lone $runpath'$ORIGIN/../../host'",
    "host-directory": "library $NODE/opt/host/libone.so; program -lone $runpath/opt/host",
    "empty-group": "library $NODE/opt/staff/libone.so; install -dm 775 -g 50 $NODE/opt/staff; program -lone $runpath/opt/staff",
    "linked-library": "library lib/libone.so.1.2; ln -s libone.so.1.2 lib/libone.so; program -lone $runpath$lib",
    "linked-directory": "library real/libone.so; ln -s real lib; program -lone $runpath$lib",
    "linked-program": "library a/lib/libone.so; (cd a; program -lone $runpath$lib); mkdir bin; ln -s ../a/bin/app bin",
    "origin-of-link": "library a/libone.so -ltwo $runpath'$ORIGIN'; library a/libtwo.so; mkdir lib; ln -s ../a/libone.so lib; "
                      "program -lone $runpath$lib",
    "many-files": "library lib/libone.so; touch lib/{a,libone.so-,z}{1..500}; program -lone $runpath$lib",
    "inherited-rpath": "library lib/libone.so -ltwo; library lib/libtwo.so; program -lone $rpath$lib",
    "uninherited-runpath": "library lib/libone.so -ltwo; library lib/libtwo.so; program -lone $runpath$lib",
    "runpath-hides-rpath": "library lib/libone.so -ltwo $runpath/opt/none; library lib/libtwo.so; program -lone $rpath$lib",
    "library-origin": "library lib/libone.so -ltwo $runpath'$ORIGIN/more'; library lib/more/libtwo.so; program -lone $runpath$lib",
    "already-loaded": "library lib/libone.so -ltwo; library lib/libtwo.so; program -lone -ltwo $runpath$lib",
    "loaded-by-soname": "library lib/libone.so -Wl,-soname,libtwo.so; program -lone -ltwo $runpath$lib",
    "cycle": "library lib/libone.so -ltwo; library lib/libtwo.so -lone; program -lone $rpath$lib",
    "indirect-missing": "library lib/libone.so -ltwo; program -lone $rpath$lib",
    "needed-by-path": "library lib/libone.so -Wl,-soname,$lib/libone.so; program lib/libone.so",
    "variable": "library lib/libone.so -ltwo; library lib/libtwo.so; program -lone; variable /opt/none:$HOME/lib",
    "variable-origin": "library lib/libone.so; program -lone; variable $lib",
    "variable-elsewhere": "library lib/libone.so; program -lone; variable $HOME/bin",
    "variable-in-file": "library lib/libone.so; program -lone; variable_in_file $HOME/lib",
    "rpath-before-variable": "library lib/libone.so; library a/libone.so -ltwo; program -lone $rpath$lib; variable $HOME/a",
    "variable-before-runpath": "library lib/libone.so; library a/libone.so -ltwo; program -lone $runpath$lib; variable $HOME/a",
    "other-machine-first": r"library a/libone.so; patch a/libone.so 18 '\25'; library lib/libone.so; program -lone $runpath$HOME/a:$lib",
    "other-class-first": r"library a/libone.so; patch a/libone.so 4 '\1'; library lib/libone.so; program -lone $runpath$HOME/a:$lib",
    "other-machine-only": r"library lib/libone.so; patch lib/libone.so 18 '\25'; program -lone $runpath$lib",
    "text-first": "library lib/libone.so; program -lone $runpath$HOME:$lib; seq 99 >libone.so",
    "hwcaps": "library lib/glibc-hwcaps/x86-64-v2/libone.so; program -lone $runpath$lib",
    "system": "library $NODE/usr/lib/libsystem.so; program -lsystem",
    "no-system": "program -Wl,-z,nodefaultlib",
    "cached": "library $NODE/usr/local/lib/libcached.so; /sbin/ldconfig -r $NODE; program -lcached",
    "uncached": "library $NODE/usr/local/lib/libuncached.so; program -luncached",
    "version": "library lib/libversioned.so -Wl,--version-script,$PARTS/v2; program $PARTS/caller.o -lversioned $runpath$lib",
    "old-version": "library lib/libversioned.so -Wl,--version-script,$PARTS/v1; program $PARTS/caller.o -lversioned $runpath$lib",
    "no-versions": "library lib/libversioned.so; program $PARTS/caller.o -lversioned $runpath$lib",
}

# All of these start.
UNSAFE = {
    "temporary": "program $runpath/tmp/build/lib",
    "relative": "program ${runpath}lib",
    "leaves-release": "program $runpath'$ORIGIN/../../../../../../../../../tmp'",
    "link-to-temporary": "ln -s /tmp $NODE/opt/link; program $runpath/opt/link/lib",
    "world-writable": "install -dm 777 $NODE/opt/open; program $runpath/opt/open/missing",
    "users-home": "install -do 1000 $NODE/home/guest; program $runpath/home/guest/lib",
    "users-group": "install -dm 775 -g 1000 $NODE/opt/group; program $runpath/opt/group",
    "writable-library": "library $NODE/opt/file/libone.so; chmod 777 $NODE/opt/file/*; program -lone $runpath/opt/file",
    "path-of-library": "library lib/libone.so $runpath/tmp; program -lone $runpath$lib",
    "temporary-variable": "program; variable /tmp",
    "temporary-in-file": "program; variable_in_file /tmp",
}
