using System.Text;

namespace Mesh.Faults.Databases;

/// <summary>Acts once when bytes pass that have a certain text in them. Thread-safe.</summary>
/// <param name="act">What it does before they pass.</param>
internal sealed class Tripwire(Action act)
{
    private Trap? _trap;

    /// <summary>Waits for this text. Completes when it has acted.</summary>
    internal Task SetAsync(string text)
    {
        var trap = new Trap(Encoding.UTF8.GetBytes(text), new(TaskCreationOptions.RunContinuationsAsynchronously));
        Volatile.Write(ref _trap, trap);
        return trap.End.Task;
    }

    /// <summary>Called with what is about to pass.</summary>
    internal void Look(ReadOnlySpan<byte> bytes)
    {
        if (Volatile.Read(ref _trap) is { } trap && bytes.IndexOf(trap.Text) >= 0 && Interlocked.CompareExchange(ref _trap, null, trap) == trap)
        {
            act();
            trap.End.SetResult();
        }
    }

    private sealed record Trap(byte[] Text, TaskCompletionSource End);
}
