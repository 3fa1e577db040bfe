using System.Diagnostics;
using System.Text;

namespace Mesh.Faults.Databases;

/// <summary>Lets bytes pass, or holds them up. Thread-safe.</summary>
internal sealed class Valve
{
    private static readonly Closure Open = new([], Task.CompletedTask);

    private volatile Closure _closure = Open;
    private TaskCompletionSource _opening = new();

    /// <summary>How long after their arrival bytes may pass.</summary>
    internal int DelayMilliseconds { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Holds up what has this text in it, and what follows on the same connection.</summary>
    /// <param name="text">The text; empty for everything.</param>
    internal void Close(string text = "")
    {
        _opening = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _closure = new(Encoding.UTF8.GetBytes(text), _opening.Task);
    }

    /// <summary>Lets everything pass, also what was held up.</summary>
    internal void Release()
    {
        _closure = Open;
        _opening.TrySetResult();
    }

    /// <summary>Completes when the delay of the bytes that arrived at a timestamp is over.</summary>
    internal Task DelayAsync(long arrivedAt) =>
        Task.Delay(Math.Max(0, DelayMilliseconds - (int)Stopwatch.GetElapsedTime(arrivedAt).TotalMilliseconds));

    /// <summary>Completes when these bytes may pass.</summary>
    internal Task WaitAsync(ReadOnlySpan<byte> bytes)
    {
        var closure = _closure;
        return bytes.IndexOf(closure.Text) >= 0 ? closure.Opened : Task.CompletedTask;
    }

    private sealed record Closure(byte[] Text, Task Opened);
}
