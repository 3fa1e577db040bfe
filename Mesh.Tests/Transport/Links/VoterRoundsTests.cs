using Mesh.Membership;
using Mesh.Tests.Membership;
using Mesh.Tests.Support;
using Mesh.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Transport;

public sealed class VoterRoundsTests
{
    [Fact]
    public async Task ARoundBeginsWhenAThreadHasEndedAllItsRequests()
    {
        var options = TestOptions.Of(VoterSeeds.Hocon(3, 5001));
        var (quorum, asked) = (Quorum.Of(options.Node), 0);
        var confirmations = new ReadConfirmations(new Lease(quorum, options.Lease), quorum, new FakeTimeProvider(), isOn: true)
        {
            Ask = _ => ++asked * 2,
        };
        confirmations.BeginSoon = new VoterRounds(confirmations).BeginSoon;
        var confirmed = new List<Task<bool>>();
        PostponedWrites.Run(() =>
        {
            confirmed.Add(confirmations.ConfirmAsync().AsTask());
            confirmed.Add(confirmations.ConfirmAsync().AsTask());
            Assert.Equal(0, asked);
        });
        Assert.Equal(1, asked);

        confirmations.OnAnswer(1, round: 1, isGranted: true)!.ForEach(work => work.Execute());
        foreach (var request in confirmed)
        {
            Assert.True(await request);
        }
    }
}
