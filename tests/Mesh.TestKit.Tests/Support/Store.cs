using System.Collections.Concurrent;

namespace Mesh.TestKit.Tests;

/// <summary>What services saved, on whatever node.</summary>
internal sealed class Store
{
    public ConcurrentDictionary<string, string> Saved { get; } = new();
}
