internal import StallService

guard CommandLine.arguments.count == 1 else {
    print(
        "forewarn-stall reports hung drives to the other nodes of the cluster. It takes no arguments; see forewarn-stall(8)."
    )
    StallService.refuseUsage()
}
StallService.run()
