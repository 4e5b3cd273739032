/// Ends imagegen without a message, and with the exit status of a program that it has run for the operator.
struct ForwardedExit: Error {
  let status: Int32
}
