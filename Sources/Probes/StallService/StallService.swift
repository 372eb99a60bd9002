internal import Glibc
internal import ProcessGroup
internal import StallWatch

/// The process `forewarn-stall`. It has to work while every disk hangs, so it has one thread, starts no program, reads
/// only sysfs, and logs nothing once it runs. It uses no other module of ours, because each page stays in memory.
package enum StallService {
    package static func run() -> Never {
        signal(SIGPIPE, SIG_IGN)
        // Locking pages at their first use keeps the unused half of the runtime out of memory.
        if mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT) != 0 {
            perror("forewarn-stall may miss a hang of the root disk, because it cannot lock its memory (LimitMEMLOCK=)")
        }
        rehearse()
        while true {
            if let group: ProcessGroup = ProcessGroup(joining: StallMessage.group) { serve(group) }
            sleep(2)
        }
    }

    package static func refuseUsage() -> Never { exit(64) }

    /// Returns when Corosync is gone.
    private static func serve(_ group: ProcessGroup) {
        var reporter: StallReporter = StallReporter(node: group.node)
        var due: Duration = now
        while true {
            var wanted: pollfd = pollfd(fd: group.descriptor, events: Int16(POLLIN), revents: 0)
            if poll(&wanted, 1, Int32(max(0, (due - now) / .milliseconds(1)).rounded(.up))) > 0 {
                guard wanted.revents & Int16(POLLHUP) == 0, let arrived: [ProcessGroup.Delivery] = group.receive()
                else { return }
                for (sender, text) in arrived {
                    let reply: StallMessage? = StallMessage(text).flatMap {
                        reporter.receive($0, of: sender, at: now, from: counters)
                    }
                    if let reply { group.send(reply.text) }
                }
            }
            guard now >= due else { continue }
            if let report: StallMessage = reporter.sample(at: now, from: counters) { group.send(report.text) }
            due = now + reporter.pause
        }
    }

    /// Runs the code of a hang once, so that it is in memory when the disk that holds it no longer answers.
    private static func rehearse() {
        var reporter: StallReporter = StallReporter(node: 1)
        var (completed, replies): (Int, [StallMessage?]) = (0, [])
        let stuck: RequestCounters.Source = { _, file in
            Array((file == "stat" ? "0 0 0 0 \(completed) 0 0 0 1 0 0" : "0 1").utf8)
        }
        for second in 0..<20 {
            completed = second / 18
            for message in [StallMessage.watch(.given, drives: [["sda"]]), .challenge(node: 1, nonce: .max)] {
                let heard: StallMessage? = StallMessage(message.text)
                replies.append(heard.flatMap { reporter.receive($0, of: 1, at: .seconds(second), from: stuck) })
            }
        }
        precondition(replies.compactMap(\.self).allSatisfy { StallMessage($0.text) == $0 })
    }

    private static var now: Duration {
        var time: timespec = timespec()
        clock_gettime(CLOCK_BOOTTIME, &time)
        return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
    }

    private static func counters(of device: String, in file: String) -> [UInt8]? {
        let descriptor: Int32 = open("/sys/class/block/\(device)/\(file)", O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        return [UInt8](unsafeUninitializedCapacity: 512) { buffer, count in
            count = max(0, read(descriptor, buffer.baseAddress, 512))
        }
    }
}
