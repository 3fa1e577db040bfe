using System.IO.Pipelines;
using Mesh.TestKit.Time;
using Microsoft.AspNetCore.Connections;

namespace Mesh.TestKit.Network;

/// <summary>One side of a connection between two data planes: two pipes in place of a socket.</summary>
internal sealed class MemoryConnection : DefaultConnectionContext, IBreakable
{
    private readonly PipeReader _input;
    private readonly PipeWriter _output;
    private MemoryConnection? _peer;

    private MemoryConnection(PipeReader input, PipeWriter output, (int From, int To) ends)
        : base(Guid.NewGuid().ToString("N"))
    {
        (_input, _output, Ends) = (input, output, ends);
        Transport = new Duplex(_input, _output);
    }

    public (int One, int Other) Ends { get; }

    /// <summary>Creates both sides.</summary>
    public static (MemoryConnection Near, MemoryConnection Far) Pair(PendingWork work, int from, int to)
    {
        var scheduler = new CountedScheduler(work);
        var options = new PipeOptions(readerScheduler: scheduler, writerScheduler: scheduler, useSynchronizationContext: false);
        var (there, back) = (new Pipe(options), new Pipe(options));
        var near = new MemoryConnection(back.Reader, there.Writer, (from, to));
        var far = new MemoryConnection(there.Reader, back.Writer, (from, to)) { _peer = near };
        near._peer = far;
        return (near, far);
    }

    public void Break()
    {
        Abort(new ConnectionAbortedException());
        _peer!.Abort(new ConnectionAbortedException());
    }

    public override void Abort(ConnectionAbortedException abortReason)
    {
        _input.CancelPendingRead();
        _output.CancelPendingFlush();
    }

    public override async ValueTask DisposeAsync()
    {
        await _input.CompleteAsync().ConfigureAwait(false);
        await _output.CompleteAsync().ConfigureAwait(false);
        await base.DisposeAsync().ConfigureAwait(false);
    }

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class CountedScheduler(PendingWork work) : PipeScheduler
    {
        public override void Schedule(Action<object?> action, object? state) => work.Queue(new Continuation(action, state), isRequired: true);
    }

    private sealed class Continuation(Action<object?> action, object? state) : IThreadPoolWorkItem
    {
        public void Execute() => action(state);
    }
}
