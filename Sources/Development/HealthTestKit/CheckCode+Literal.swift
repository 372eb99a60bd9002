package import HealthModel

/// Tests spell the IDs that users see.
extension CheckCode: ExpressibleByStringLiteral {
    package init(stringLiteral text: String) { self.init(rawValue: text) }
}
