using System.Collections.Concurrent;
using System.Text;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Tests.Support;
using Mesh.Tests.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Services;

/// <summary>A test of a service whose handler waits until the test releases it.</summary>
public abstract class HandlerTest
{
    private protected HandlerTest() => Running = new RunningRequests(Clock, TimeSpan.FromSeconds(30));

    private protected ReplyCollector Answers { get; } = new();

    private protected FakeTimeProvider Clock { get; } = new();

    private protected ListLogger Log { get; } = new();

    private protected Stubborn Handler { get; } = new();

    private protected RunningRequests Running { get; }

    private protected bool LacksProcessor { get; set; }

    private protected void Pass(ServiceHosts hosts, TimeSpan time)
    {
        Clock.Advance(time);
        hosts.Sweep(Clock.Monotonic());
    }

    private protected void Accept(ServiceHosts hosts, int id, string what, int seconds = 9, string? requestId = null) => hosts.Accept(
        new IncomingRequest(
            (ulong)id,
            Answers,
            "s",
            null,
            Encoding.UTF8.GetBytes(what),
            Clock.Monotonic() + TimeSpan.FromSeconds(seconds))
        { RequestId = requestId });

    private protected ServiceHosts Hosts(int concurrency = 8, bool dedup = true) => new(
        [NewHost(concurrency)],
        Running,
        dedup ? new Deduplicator(Clock, new DedupOptions(TimeSpan.FromMinutes(1), 1 << 20), Running) : null);

    private protected HandlerHost NewHost(int concurrency) => new(
        TestOptions.Of().ServiceDefaults with { Name = "s", Concurrency = concurrency },
        Handler,
        maxPayloadBytes: 100,
        Clock,
        Log,
        Running)
    {
        LacksProcessor = () => LacksProcessor,
    };

    /// <summary>Waits until it is released. Depending on the payload, it obeys or ignores its token.</summary>
    private protected sealed class Stubborn : IServiceHandler
    {
        private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _began;

        public int Began => Volatile.Read(ref _began);

        public Action? OnBegin { get; set; }

        public ConcurrentQueue<CancellationToken> Tokens { get; } = new();

        public void Release() => _release.TrySetResult();

        public async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
        {
            Tokens.Enqueue(cancellationToken);
            Interlocked.Increment(ref _began);
            OnBegin?.Invoke();
            switch (Encoding.UTF8.GetString(request.Payload.Span))
            {
                case "obey":
                    await _release.Task.WaitAsync(cancellationToken);
                    break;
                case "ignore":
                    await _release.Task;
                    break;
            }

            return Reply.Empty;
        }
    }
}
