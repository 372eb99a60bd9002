package import HealthModel
package import HealthPolicy

/// All that has to be known to go on from here: after a start, after a gap, and at the beginning of each file.
package struct HistoryChapter: Codable, Equatable, Sendable {
    package var node: String
    package var mode: String
    /// The daemon started here, so that nothing of before counts. Else the chapter goes on with what came before it, if
    /// that is known.
    package var isStart: Bool
    package var memory: AssessorMemory
    /// As in `HistoryEvent.wall`.
    package var wall: Double
    /// What the assessor was told; nil if the recorder did not know.
    package var assessor: AssessorConfiguration?
    /// What was known of the cluster and the peers.
    package var cluster: ClusterKnowledge
    package var statements: [NodeStatement]
    /// What the cluster said last of its workload, also while it is unreachable.
    package var paths: WorkloadPaths?

    package init(
        node: String, mode: String, isStart: Bool, memory: AssessorMemory, wall: Double,
        assessor: AssessorConfiguration?, cluster: ClusterKnowledge = .never, statements: [NodeStatement] = [],
        paths: WorkloadPaths? = nil
    ) {
        self.node = node
        self.mode = mode
        self.isStart = isStart
        self.memory = memory
        // JSON knows neither infinity nor NaN.
        self.wall = wall.isFinite ? wall : 0
        self.assessor = assessor
        self.cluster = cluster
        self.statements = statements
        self.paths = paths
    }
}
