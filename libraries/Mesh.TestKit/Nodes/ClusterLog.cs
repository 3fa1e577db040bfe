namespace Mesh.TestKit.Nodes;

/// <summary>The logs of a cluster's nodes, for the test's output and for exceptions. Thread-safe.</summary>
/// <param name="write">Writes a line to the test's output; null for none.</param>
internal sealed class ClusterLog(Action<string>? write)
{
    private const int Kept = 30;

    private readonly Lock _gate = new();
    private readonly Queue<string> _last = new();
    private Action<string>? _write = write;

    /// <summary>The latest lines.</summary>
    public string Last
    {
        get
        {
            lock (_gate)
            {
                return string.Join(Environment.NewLine, _last);
            }
        }
    }

    public void Add(string line)
    {
        lock (_gate)
        {
            _last.Enqueue(line);
            if (_last.Count > Kept)
            {
                _last.Dequeue();
            }

            try
            {
                _write?.Invoke(line);
            }
            catch (InvalidOperationException)
            {
                _write = null; // xunit: the test has ended
            }
        }
    }
}
