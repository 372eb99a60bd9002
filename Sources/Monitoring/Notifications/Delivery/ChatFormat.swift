internal import HealthModel

/// A message as the JSON of a chat service. Its text is never read as markup.
enum ChatFormat {
    static func slack(_ message: Message) -> JSONValue {
        let text: String = message.text.replacing("&", with: "&amp;").replacing("<", with: "&lt;").replacing(
            ">", with: "&gt;")
        return ["text": .string(text), "mrkdwn": .bool(false)]
    }

    /// The Adaptive Card that the webhook templates of Teams Workflows post. Unlike a TextBlock, a TextRun has no Markdown.
    static func teams(_ message: Message) -> JSONValue {
        let blocks: [JSONValue] = message.text.split(separator: "\n").map { line in
            let run: JSONValue = ["type": .string("TextRun"), "text": .string(String(line))]
            return [
                "type": .string("RichTextBlock"), "spacing": .string(line.first == " " ? "none" : "default"),
                "inlines": .array([run]),
            ]
        }
        let card: JSONValue = ["type": .string("AdaptiveCard"), "version": .string("1.2"), "body": .array(blocks)]
        let attachment: JSONValue = [
            "contentType": .string("application/vnd.microsoft.card.adaptive"), "content": card,
        ]
        return ["type": .string("message"), "attachments": .array([attachment])]
    }
}
