namespace Mesh.Faults.News;

/// <summary>A call that publishes events, and what its caller was told.</summary>
/// <param name="Call">The id of the call.</param>
/// <param name="Channel">The topic's key.</param>
/// <param name="Count">How many events it publishes.</param>
/// <param name="Last">The number that the publisher has given the last of them; 0 if it has refused the call, null if nobody knows.</param>
internal sealed record Publication(string Call, string Channel, int Count, long? Last);
