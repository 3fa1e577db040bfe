using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using Mesh.Transport;
using Microsoft.AspNetCore.Connections;

namespace Mesh.Tests.Transport;

public sealed class SocketConnectionTests : IAsyncLifetime
{
    private readonly ReaderThreads _threads = new(2, mayPoll: true);
    private IConnectionListener _listener = null!;
    private SocketConnection _dialled = null!;
    private SocketConnection _accepted = null!;

    public async Task InitializeAsync()
    {
        var socket = new DataPlaneSocket(new IPEndPoint(IPAddress.Loopback, 0)); // the listener disposes of it
        _listener = await new SocketListenerFactory(socket, others: null!, TimeProvider.System).BindAsync(socket.EndPoint);
        var accepted = _listener.AcceptAsync();
        _dialled = await DialAsync((IPEndPoint)_listener.EndPoint);
        _dialled.UseThread(_threads);
        _accepted = (SocketConnection)(await accepted)!;
    }

    public async Task DisposeAsync()
    {
        await _dialled.DisposeAsync();
        await _accepted.DisposeAsync();
        await _listener.DisposeAsync();
    }

    [Theory]
    [InlineData(null)] // with those of other strangers
    [InlineData(1)]
    [InlineData(0)] // in the thread pool, when all threads are taken
    public async Task BytesArriveInOrderWhicheverThreadWaitsForThem(int? threads)
    {
        if (threads is { } limit)
        {
            _accepted.UseThread(new ReaderThreads(limit));
        }

        var sent = Enumerable.Range(0, 300_000).Select(at => (byte)(at * 31)).ToArray();
        var received = ReadAsync(_accepted.Input, sent.Length);
        for (var at = 0; at < sent.Length; at += 50_000)
        {
            await _dialled.Output.WriteAsync(sent.AsMemory(at, 50_000));
        }

        Assert.Equal(sent, await received.WaitAsync(Patience));
    }

    [Fact]
    public async Task PollingThreadsPassEachMessageAndEndWithTheirConnection()
    {
        _accepted.UseThread(_threads);
        for (var round = 0; round < 2_000; round++)
        {
            var (from, to) = round % 2 == 0 ? (_dialled, _accepted) : (_accepted, _dialled);
            var received = ReadAsync(to.Input, 1);
            await from.Output.WriteAsync(new[] { (byte)round });
            Assert.Equal([(byte)round], await received.WaitAsync(Patience));
        }

        var end = _accepted.Input.ReadAsync().AsTask();
        await _dialled.DisposeAsync();

        Assert.True((await end.WaitAsync(Patience)).IsCompleted);
    }

    [Fact]
    public async Task AWriterIsNotBlockedByAPeerThatDoesNotRead()
    {
        var stuck = default(ValueTask<FlushResult>);
        var (block, count) = (new byte[1_000_000], 0);
        while (stuck.IsCompleted)
        {
            stuck = _dialled.Output.WriteAsync(block);
            count++;
        }

        var received = ReadAsync(_accepted.Input, block.Length * count);

        await stuck.AsTask().WaitAsync(Patience);
        Assert.Equal(block.Length * count, (await received.WaitAsync(Patience)).Length);
    }

    [Fact]
    public async Task BothSidesCanSendMoreThanTheirBuffersHold()
    {
        const int bytes = 20_000_000;
        _accepted.UseThread(_threads);
        var all = Task.WhenAll(
            ReadAsync(_dialled.Input, bytes), ReadAsync(_accepted.Input, bytes), WriteAsync(_dialled.Output), WriteAsync(_accepted.Output));

        await all.WaitAsync(Patience);

        static async Task WriteAsync(PipeWriter output)
        {
            for (var sent = 0; sent < bytes; sent += 1_000_000)
            {
                await output.WriteAsync(new byte[1_000_000]);
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task APendingReadCanBeCancelled(bool hasThread)
    {
        if (hasThread)
        {
            _accepted.UseThread(_threads);
        }

        var read = _accepted.Input.ReadAsync().AsTask();
        Assert.False(read.IsCompleted);
        _accepted.Input.CancelPendingRead();

        Assert.True((await read.WaitAsync(Patience)).IsCanceled);
    }

    [Fact]
    public async Task AReadEndsWithItsTokenAndTheNextOneGoesOn()
    {
        using var end = new CancellationTokenSource();
        var read = _accepted.Input.ReadAsync(end.Token).AsTask();
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => read.WaitAsync(Patience));

        await _dialled.Output.WriteAsync(new byte[3]);

        Assert.Equal(3, (await ReadAsync(_accepted.Input, 3).WaitAsync(Patience)).Length);
    }

    [Fact]
    public async Task APeerThatClosesEndsTheRead()
    {
        await _dialled.Output.WriteAsync(new byte[5]);
        _dialled.Abort();

        Assert.Equal(5, (await ReadAsync(_accepted.Input, 5).WaitAsync(Patience)).Length);
        Assert.True((await _accepted.Input.ReadAsync()).IsCompleted);
    }

    [Fact]
    public async Task AThreadThatIsBlockedByWhatItReadCanBeReplaced()
    {
        using var free = new ManualResetEventSlim();
        var blocked = BlockAsync();
        await _accepted.Output.WriteAsync(new byte[1]);
        var reading = await blocked.WaitAsync(Patience);
        await _accepted.Output.WriteAsync(new byte[1]);
        Assert.False(reading.Next.IsCompleted);

        reading.Thread.PassOn();

        Assert.Equal(1, (await reading.Next.WaitAsync(Patience)).Buffer.Length);
        free.Set();

        Task<(IReadingTurn Thread, Task<ReadResult> Next)> BlockAsync()
        {
            var result = new TaskCompletionSource<(IReadingTurn, Task<ReadResult>)>(TaskCreationOptions.RunContinuationsAsynchronously);
            _ = RunAsync();
            return result.Task;

            async Task RunAsync()
            {
                var read = await _dialled.Input.ReadAsync().ConfigureAwait(false);
                _dialled.Input.AdvanceTo(read.Buffer.End);
                var next = _dialled.Input.ReadAsync().AsTask();
                result.SetResult((BlockedBatchMonitor.OfThisThread!.Reading!, next));
                free.Wait(Patience);
            }
        }
    }

    private static async Task<SocketConnection> DialAsync(IPEndPoint peer) =>
        new(await SocketDialler.ConnectAsync("127.0.0.1", peer.Port, CancellationToken.None), TimeProvider.System);

    private static async Task<byte[]> ReadAsync(PipeReader input, int count)
    {
        var all = new ArrayBufferWriter<byte>(count);
        while (all.WrittenCount < count)
        {
            var read = await input.ReadAsync();
            foreach (var part in read.Buffer)
            {
                all.Write(part.Span);
            }

            input.AdvanceTo(read.Buffer.End);
            Assert.False(read.IsCompleted && all.WrittenCount < count);
        }

        return all.WrittenSpan.ToArray();
    }
}
