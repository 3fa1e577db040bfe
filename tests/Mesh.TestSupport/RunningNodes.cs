namespace Mesh.Tests.Support;

/// <summary>Records which test has started each node, for the check in <c>tests/NodeLeaks</c>. Thread-safe.</summary>
internal static class RunningNodes
{
    private static readonly List<RunningNode> Nodes = []; // also the lock

    /// <summary>The current test method. In constructors and fixtures, it is the name of the test collection.</summary>
    public static AsyncLocal<string?> CurrentTest { get; } = new();

    public static void Add(string name, Func<bool> isRunning)
    {
        lock (Nodes)
        {
            RemoveStopped(); // an entry keeps its node in memory
            Nodes.Add(new RunningNode(name, CurrentTest.Value ?? "an unknown test", isRunning));
        }
    }

    public static RunningNode[] GetAll()
    {
        lock (Nodes)
        {
            RemoveStopped();
            return [.. Nodes];
        }
    }

    private static void RemoveStopped() => Nodes.RemoveAll(node => !node.IsRunning());
}

internal sealed record RunningNode(string Name, string StartedBy, Func<bool> IsRunning);
