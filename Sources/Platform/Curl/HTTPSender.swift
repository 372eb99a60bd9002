/// Sends HTTP requests and waits for their responses.
package protocol HTTPSender {
    /// Returns the response, whatever its status.
    func send(_ request: HTTPClient.Request, timeout: Duration) throws(TransferError) -> HTTPClient.Response
}
