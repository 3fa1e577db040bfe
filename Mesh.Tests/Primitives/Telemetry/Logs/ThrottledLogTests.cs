using Mesh.FailureDetection;
using Mesh.Services;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Mesh.Tests.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Telemetry;

public sealed class ThrottledLogTests
{
    private static readonly Suspicion Well = new(SuspicionState.Healthy, 0.5, SuspicionCause.None);
    private static readonly Suspicion Lost = new(SuspicionState.Suspect, 0, SuspicionCause.ConnectionLost);

    private readonly ListLogger _log = new();
    private readonly FakeTimeProvider _clock = new();
    private readonly ThrottledLog _paced;

    public ThrottledLogTests() => _paced = new(_log, _clock);

    [Fact]
    public void AHandlerThatFailsEachTimeIsToldOfOnceInTenSeconds()
    {
        var fault = new InvalidOperationException("no");
        for (var second = 0; second < 25; second++)
        {
            _paced.Of("s").HandlerThrew(fault, "s");
            _clock.Advance(TimeSpan.FromSeconds(1));
        }

        const string Threw = "Unhandled exception in service 's'";
        Mentions.Each(_log.Lines.Select(line => line.Text), [Threw], [Threw, "9 similar messages"], [Threw, "9 similar messages"]);
        Assert.DoesNotContain("similar", _log.Lines.First().Text, StringComparison.Ordinal);
    }

    [Fact]
    public void TheNumberIsAmongTheValues()
    {
        var omission = new SuppressedEvents("text", [new("Service", "s")], 3);

        Assert.Equal([new("Service", "s"), new("Omitted", 3)], omission.AsEnumerable());
        Assert.Equal("text (3 similar messages were suppressed)", omission.ToString());
    }

    [Fact]
    public void APeerThatIsLostAndComesBackIsToldOfAtOnce()
    {
        var lines = new SuspicionLogger(_paced);
        lines.Report("b", Well);
        lines.Report("b", Lost);
        lines.Report("b", Lost);
        lines.Report("b", Well);

        Assert.Equal(["Peer b is Suspect (phi 0.0, ConnectionLost)", "Peer b is Healthy (phi 0.5)"], Opinions());
    }

    [Fact]
    public void APeerThatFlapsIsToldOfAtAPaceAndInTheEndAsItIs()
    {
        var lines = new SuspicionLogger(_paced);
        for (var look = 0; look < 200; look++) // suspect at 0 s, healthy at 0.1 s, and so on for 20 s; suspect from then on
        {
            lines.Report("b", look % 2 == 0 ? Lost : Well);
            _clock.Advance(TimeSpan.FromSeconds(0.1));
        }

        for (var look = 0; look < 200; look++)
        {
            lines.Report("b", Lost);
            _clock.Advance(TimeSpan.FromSeconds(0.1));
        }

        var told = Opinions();
        Assert.InRange(told.Length, 4, 8);
        Assert.StartsWith("Peer b is Suspect", told[^1], StringComparison.Ordinal);
    }

    private string[] Opinions() => [.. _log.All.Select(line => line.Split(':')[0])];
}
