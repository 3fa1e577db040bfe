namespace Mesh.TestKit.Time;

/// <summary>Whether a node lives. One that was killed runs nothing any more, as after SIGKILL. Thread-safe.</summary>
internal sealed class NodeLife
{
    private volatile bool _isKilled;

    public bool IsAlive => !_isKilled;

    public void End() => _isKilled = true;
}
