namespace Mesh.Telemetry;

/// <summary>How often a key came, estimated by a sketch that has no room for all keys.</summary>
/// <param name="Key">The key.</param>
/// <param name="Count">The estimate: the true number, or up to <paramref name="Error"/> more.</param>
/// <param name="Error">How much too high the estimate may be: the count of the key that this one replaced.</param>
internal readonly record struct KeyCount(string Key, long Count, long Error);
