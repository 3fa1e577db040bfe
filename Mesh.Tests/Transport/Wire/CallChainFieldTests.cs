using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Telemetry;
using Mesh.Transport;

namespace Mesh.Tests.Transport;

/// <summary>The calls that wait for a request, on their way to another node.</summary>
public sealed class CallChainFieldTests
{
    [Fact]
    public void TheCallsThatWaitArriveInTheirOrder()
    {
        var first = new CallChain("cart", "ä/1", null);
        var last = new CallChain("stock", new string('k', 1_000), first);
        var read = Read(Write(last)).Chain!;

        Assert.Equal((last.Id, "stock", new string('k', 64)), (read.Id, read.Service, read.Key));
        Assert.Equal((first.Id, "cart", "ä/1", null), (read.Caller!.Id, read.Caller.Service, read.Caller.Key, read.Caller.Caller));
        Assert.True(read.Contains(first));
        Assert.False(read.Contains(new CallChain("cart", "ä/1", null)));
    }

    [Fact]
    public void OfALongChainTheNearestCallsArrive()
    {
        var chain = Enumerable.Range(0, 100).Aggregate((CallChain?)null, (caller, number) => new CallChain("s", $"{number}", caller));
        var keys = new List<string>();
        for (var call = Read(Write(chain)).Chain; call is not null; call = call.Caller)
        {
            keys.Add(call.Key);
        }

        Assert.Equal(Enumerable.Range(84, 16).Reverse().Select(number => $"{number}"), keys);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Attempt_LongChainAndLongId_ArrivesWhole(bool isCanceled)
    {
        var job = new AttemptIdentity("feeds", new string('€', 200), new(Number: 7), () => isCanceled)
        {
            IsMessage = true,
            Name = new('€', 100),
        };
        var chain = Enumerable.Range(0, 100).Aggregate((CallChain?)null, (caller, number) => new CallChain("s", $"{number}", caller) { Attempt = job });

        var read = Read(Write(chain)).Chain!.Attempt!;

        Assert.Equal(job, read with { IsCanceled = job.IsCanceled });
        Assert.Equal(isCanceled, read.IsCanceled());
    }

    [Fact]
    public void MoreThanAreSentAreRefused()
    {
        var written = Write(new CallChain("s", "k", null));
        Assert.Equal(1, written[19]); // the number of calls follows the key
        written[19] = CallChain.MaxLength + 1;

        Assert.Throws<WireProtocolException>(() => Read(written));
    }

    private static byte[] Write(CallChain? chain)
    {
        var request = new RequestTable(1, _ => { }, new CallTraffic(TimeProvider.System)).Rent()!;
        (request.Service, request.Key, request.Payload, request.Metadata) = ("s", "k", new byte[3], RequestMetadata.Create(chain));
        request.Deadline = TimeSpan.FromSeconds(1);
        var space = new byte[RequestEntry.SizeOf(request)];
        return space[..RequestEntry.Write(request, default, space)];
    }

    private static IncomingRequest Read(byte[] written)
    {
        var entry = new EntryReader(written.AsSpan(1));
        var head = RequestEntry.Read(ref entry, sink: null!, default, out _);
        Assert.Equal(3, entry.Remaining); // the payload
        return head;
    }
}
