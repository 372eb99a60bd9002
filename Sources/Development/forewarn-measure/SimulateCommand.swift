internal import ArgumentParser
internal import Glibc
internal import Simulation

extension ForewarnMeasure {
    struct SimulateCommand: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "simulate",
            abstract: "The policy on a simulated cluster with seeded faults; 1 if an invariant is broken.")
        @Option(help: "How many seeds.")
        var seeds = 1000
        @Option(help: "The first seed.")
        var first: UInt64 = 1
        @Option(help: "Nodes, 2 to 16; 0 for pairs mostly.")
        var nodes = 0
        @Option(help: "Steps of each seed at least.")
        var steps = 2000
        @Option(help: "Seeds at the same time.")
        var threads = 1
        @Flag(help: "Plant each known bug and say when it is caught; 1 if one is not.")
        var mutations = false
        @Flag(help: "Run only the seeds' database histories.")
        var databases: Bool = false

        func validate() throws {
            guard nodes == 0 || (2...16).contains(nodes), seeds > 0, steps > 0, (1...256).contains(threads)
            else {
                throw ValidationError("Nodes are 0 or 2 to 16; seeds and steps at least 1; threads 1 to 256.")
            }
        }

        func run() throws {
            var options = SimulationRunner.Options(first: first, seeds: seeds, nodes: nodes, steps: steps)
            options.threads = threads
            if mutations {
                let report = MutationReport.run(options)
                print(report.text)
                if !report.allCaught { throw ExitCode(1) }
                return
            }
            let histories: HistoryReport = HistoryReport(first: first, seeds: seeds)
            print(histories.text + "\n")
            if !histories.holds { throw ExitCode(1) }
            if databases { return }
            let began = ContinuousClock.now
            var done = 0
            let report = SimulationRunner.run(options) { outcome in
                done += 1
                if let violation = outcome.violation {
                    Self.say("seed \(outcome.seed): \(violation.invariant): \(violation.text)")
                }
                if done % 5000 == 0 { Self.say("\(done) of \(seeds) seeds") }
            }
            let took = ContinuousClock.now - began
            let seconds = Double(took.components.seconds) + Double(took.components.attoseconds) * 1e-18
            // clock(3) counts microseconds, of all threads.
            print(report.text(seconds: seconds, threads: threads, processorSeconds: Double(clock()) / 1e6))
            if !report.holds { throw ExitCode(1) }
        }

        /// Progress goes to standard error, so that the report can be kept as it is.
        private static func say(_ line: String) {
            let bytes = Array("forewarn-measure: \(line)\n".utf8)
            // Nobody who looks: nothing to be done about it.
            _ = write(STDERR_FILENO, bytes, bytes.count)
        }
    }
}
