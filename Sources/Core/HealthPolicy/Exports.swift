// The engine's interface is written in the assessment's types, so whoever imports it needs them too.
@_exported public import HealthAssessment
