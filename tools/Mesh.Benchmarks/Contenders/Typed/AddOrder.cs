namespace Mesh.Benchmarks.Contenders.Typed;

/// <summary>The message that a route and a shard region receive. The reply is the key's new state.</summary>
internal sealed record AddOrder(string Key, Order Order);
