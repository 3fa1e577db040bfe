namespace Mesh.Faults.Records;

/// <summary>A run of a message's method or of a step that has begun.</summary>
/// <param name="ProcessId">The process of the run.</param>
/// <param name="Number">The number of the message or job.</param>
/// <param name="RunNumber">The value of <c>step.Run</c>; 0 for a message.</param>
/// <param name="Node">The name of the node.</param>
/// <param name="Time">When the run began, on the wall clock, which the log also uses.</param>
internal sealed record BacklogRun(int ProcessId, int Number, int RunNumber, string Node, DateTimeOffset Time);
