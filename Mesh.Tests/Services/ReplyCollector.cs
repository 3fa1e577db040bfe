using System.Collections.Concurrent;
using Mesh.Contracts;

namespace Mesh.Tests.Services;

/// <summary>Collects answers, and lets tests wait for them.</summary>
internal sealed class ReplyCollector : IReplySink
{
    private readonly ConcurrentDictionary<ulong, TaskCompletionSource<AttemptReply>> _answers = new();
    private int _twice;

    /// <summary>The ids, in the order in which they were answered.</summary>
    public ConcurrentQueue<ulong> Order { get; } = new();

    /// <summary>How many requests were answered more than once.</summary>
    public int AnsweredTwice => Volatile.Read(ref _twice);

    public void Reply(ulong id, in AttemptReply answer)
    {
        Order.Enqueue(id);
        if (!Source(id).TrySetResult(answer))
        {
            Interlocked.Increment(ref _twice);
        }
    }

    public bool IsAnswered(ulong id) => Source(id).Task.IsCompleted;

    public Task<AttemptReply> AnswerTo(ulong id) => Source(id).Task.WaitAsync(Patience);

    private TaskCompletionSource<AttemptReply> Source(ulong id) =>
        _answers.GetOrAdd(id, _ => new(TaskCreationOptions.RunContinuationsAsynchronously));
}
