using System.Net;
using System.Text.Json;
using Mesh;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.Time.Testing;

namespace Game.Tests;

public sealed class MatchTests
{
    [Fact]
    public async Task AMatchEndsAndReleasesItsKey()
    {
        var (state, timers, activation) = (new FakeState<Frame>(), new FakeTimers<IMatch>(), new FakeKeyActivation());
        var match = new MatchService(state, new FakeLocal<Court>(), timers, activation);
        await match.Start();

        for (var tick = 0; tick < 100_000 && timers.All.Count > 0; tick++)
        {
            await timers.Tick("tick", match);
        }

        Assert.Equal((11, false, false), (Math.Max(state.Value.Left.Score, state.Value.Right.Score), state.Value.IsRunning, activation.KeepActive));
    }

    [Fact]
    public async Task MatchesKeepTickingThroughAJoinADrainAndAKill()
    {
        var clock = new FakeTimeProvider();
        await using var cluster = await MeshTestCluster.StartAsync(
            2, clock, mesh => mesh.AddService<IMatch, MatchService>());
        var matches = Enumerable.Range(0, 12).Select(number => cluster.Get<IMatch>($"match-{number}")).ToArray();
        foreach (var match in matches)
        {
            await match.Start();
        }

        await AssertTickingAsync();
        await cluster.StartNode();
        await AssertTickingAsync();
        await cluster.StopNode("node1");
        await AssertTickingAsync();
        await cluster.KillNode("node2");
        await AssertTickingAsync();

        // Saved is read-only, so it does not activate a match.
        async Task AssertTickingAsync()
        {
            var before = await Task.WhenAll(matches.Select(match => match.Saved().AsTask()));
            for (var tick = 0; tick < 60; tick++)
            {
                clock.Advance(MatchService.TickTime);
                await cluster.Settle();
            }

            var after = await Task.WhenAll(matches.Select(match => match.Saved().AsTask()));
            Assert.All(before.Zip(after), frames => Assert.InRange(frames.Second.Tick - frames.First.Tick, 1, 80));
        }
    }

    [Fact]
    public async Task ThePageCanPlayButCannotTick()
    {
        await using var game = new WebApplicationFactory<Program>();
        using var browser = game.CreateClient();

        using var started = await browser.PostAsync("/mesh/v1/services/match/lobby/start", null);
        using var played = await browser.PostAsJsonAsync("/mesh/v1/services/match/lobby/play", new { side = "Left", target = 0.2 });
        using var ticked = await browser.PostAsync("/mesh/v1/services/match/lobby/tick", null);

        Assert.Contains("game.js", await browser.GetStringAsync("/"), StringComparison.Ordinal);
        Assert.True((await played.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("isRunning").GetBoolean());
        Assert.Equal(HttpStatusCode.NotFound, ticked.StatusCode);
    }
}
