namespace Mesh;

/// <summary>One page of a query's result.</summary>
/// <typeparam name="TState">The state type.</typeparam>
/// <param name="Items">The keys with their states.</param>
/// <param name="ContinuationToken">
/// The token for the next page, or null on the last page. A page can have fewer items than requested and still have a token.
/// </param>
public sealed record MeshQueryPage<TState>(IReadOnlyList<KeyValuePair<string, TState>> Items, string? ContinuationToken);
