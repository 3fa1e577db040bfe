namespace Mesh.Configuration;

/// <summary>The graceful shutdown settings (<c>mesh.drain</c>).</summary>
/// <param name="Announce">How long a node continues to accept requests after it has announced its shutdown.</param>
/// <param name="Timeout">The time limit of the whole drain. The node cancels requests that are still running after this time.</param>
internal sealed record DrainOptions(TimeSpan Announce, TimeSpan Timeout);
