/// How far back a query reaches.
package struct Period: Sendable {
    package static let syntax: String = "a number and m, h, d, w or y, such as 90m or 30d, up to 1y"
    private static let units: [Character: Int] = ["m": 60, "h": 3600, "d": 86_400, "w": 604_800, "y": 365 * 86_400]

    let seconds: Int
    /// The finest resolution that is kept for that long.
    let resolution: Resolution

    package init?(_ text: String) {
        guard let unit: Int = text.last.flatMap({ Period.units[$0] }), let count = UInt32(text.dropLast()), count > 0,
            let resolution: Resolution = Resolution.all.first(where: { Int(count) * unit < $0.step * $0.slots })
        else { return nil }
        seconds = Int(count) * unit
        self.resolution = resolution
    }
}

/// A ring of `slots` steps of `step` seconds. These numbers are part of the file format.
struct Resolution: Sendable {
    let step: Int
    let slots: Int

    static let all: [Resolution] = [
        Resolution(step: 60, slots: 25 * 60), Resolution(step: 3600, slots: 35 * 24),
        Resolution(step: 43_200, slots: 370 * 2),
    ]
}
