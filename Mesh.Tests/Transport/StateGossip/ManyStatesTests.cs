using System.Collections.Frozen;
using System.IO.Pipelines;
using CsCheck;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Services;
using Mesh.Tests.Support;
using Mesh.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Transport;

/// <summary>The states of a large cluster, relayed over one connection.</summary>
public sealed class ManyStatesTests
{
    [Fact]
    public Task StatesThatFillSeveralFramesAllArrive() => Gen.Int[1, 4_000].Seeded().SampleAsync(
        async count =>
        {
            var origins = Members.Many(count).Identities();
            var bytes = await RelayedBy(origins);
            var sink = new RecordingSink();
            var reader = new FrameReader(PipeReader.Create(new MemoryStream(bytes)), sink); // refuses frames that are too long
            while (await reader.ReadAsync(CancellationToken.None))
            {
            }

            Assert.True(sink.Frames.Count > 1 || bytes.Length <= FramePages.PageBytes);
            Assert.Equal(
                origins.Select(origin => origin.Name).Order(StringComparer.Ordinal),
                sink.Entries.Select(entry => OriginOf(entry.Kind, entry.Body).Name).Order(StringComparer.Ordinal));
        },
        iter: 10);

    private static async Task<byte[]> RelayedBy(NodeIdentity[] origins)
    {
        var (clock, options) = (new FakeTimeProvider(), TestOptions.Of());
        var states = new StateGossip(clock) { Self = new("self", 1), IsRelaying = true };
        states.RetainMembers(origins.ToFrozenSet());
        foreach (var origin in origins)
        {
            states.Receive(origin, new Versioned<RingState>(new RingState("s", 7, Term: 1, Released: true), 1));
        }

        var plane = TestPlane.Of(options, clock, new ServiceHosts([], null), new ListLogger());
        using var link = new Link(Members.Of("peer"), plane, new RequestRouter("node1", options.Requests, 0, clock, new Random(1)));
        var written = new Pipe(new PipeOptions(pauseWriterThreshold: 0)); // so that everything is written before the call returns
        new OutboundLink(new MemoryConnection(new Pipe().Reader, written.Writer), plane, link).RelayStates(states, states.TakePendingRelays());
        await written.Writer.CompleteAsync();
        using var bytes = new MemoryStream();
        await written.Reader.CopyToAsync(bytes);
        return bytes.ToArray();
    }

    private static NodeIdentity OriginOf(EntryKind kind, byte[] body)
    {
        Assert.Equal(EntryKind.RelayedRingState, kind);
        var entry = new EntryReader(body);
        return RingStateEntry.ReadRelayed(ref entry).Origin;
    }
}
