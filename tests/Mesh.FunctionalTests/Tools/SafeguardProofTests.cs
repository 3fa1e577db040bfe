using Mesh.Faults.Databases;
using Mesh.Faults.Scenarios;
using Mesh.Faults.Traffic;
using Mesh.Storage;
using Mesh.Storage.Memory;

namespace Mesh.FunctionalTests.Tools;

/// <summary>Tests the parts of <c>Mesh.Faults prove</c>, which itself runs only in the nightly checks.</summary>
public sealed class SafeguardProofTests
{
    private static readonly DurableKey Key = new("account", "anna");

    [Fact]
    public async Task UnsafeDatabase_WithoutClaims_ReturnsTheNodesOwnClaimFromEveryRead()
    {
        await using var database = new MemoryDatabase();
        var (first, second) = (WithoutClaims(database), WithoutClaims(database));
        await first.ClaimAsync([new(Key, 7)]);
        await second.ClaimAsync([new(Key, 8)]);

        Assert.Equal([true], await first.CommitAsync([new() { Before = new(Key, 7, 0), State = [.. "{}"u8] }]));

        var committed = new KeyVersion(Key, 7, 1);
        Assert.Equal([true], await first.CompareAsync([committed]));
        Assert.Equal(7, (await first.ReadAsync(Key))!.Claim);
        Assert.Equal(7, (await first.ReadConfirmedAsync(Key))!.Claim);
        Assert.Equal(7, (await first.ReadFromPrimaryAsync(Key))!.Claim);
        Assert.Equal(new(7, 1), (await first.Collections.ReadAsync(new(Key, "ledger", TextRange.All, IsDescending: false, 10))).Version);
        Assert.Equal(new(7, 1), (await first.Collections.CountAsync(Key, "ledger", [])).Version);
    }

    [Fact]
    public async Task Runner_LoadThrowsWhenItEnds_ReportsTheErrorAndDisposesOfTheRest()
    {
        var folder = Directory.CreateTempSubdirectory().FullName;
        var cluster = new MemoryStream();
        var scenario = new Scenario("1", "a load that throws", Tier.Night, Needs: 0, context =>
        {
            context.DisposeAtEnd(cluster);
            context.DisposeAtEnd(new ClosedLoop(1, TimeSpan.Zero, (_, _) => throw new TimeoutException("no answer"))).Start(seed: 1);
            return Task.CompletedTask;
        });
        try
        {
            var result = await new ScenarioRunner(null, "claim", isShort: true, folder, keepsAll: false).RunAsync(scenario);
            var report = Report.Proof(SafeguardProof.All[0], result).ToArray();

            Assert.False(cluster.CanRead);
            Assert.True(result.HasThrown);
            Assert.StartsWith("FAILED", report[0], StringComparison.Ordinal);
            Assert.Contains(report, line => line.Contains("no answer", StringComparison.Ordinal));
            Assert.Contains(nameof(TimeoutException), await File.ReadAllTextAsync(Path.Combine(result.Folder!, "fault.txt")));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Report_ProofThatPassed_ListsOtherErrorsOnlyAfterAnException(bool hasThrown)
    {
        var proof = SafeguardProof.All[0];
        Expectation[] promises = [new(proof.Promise, "4 stale replies", false), new("the scenario stops cleanly", "no answer", false)];
        var result = new ScenarioResult(ScenarioCatalog.All[0], [.. promises], TimeSpan.Zero, "folder") { HasThrown = hasThrown };

        var report = Report.Proof(proof, result).ToArray();

        Assert.StartsWith("ok", report[0], StringComparison.Ordinal);
        Assert.Equal(hasThrown, report.Any(line => line.Contains("no answer", StringComparison.Ordinal)));
    }

    private static UnsafeDatabase WithoutClaims(IStateDatabase database) => new(database, Safeguards.All.Without(Safeguard.CheckClaim));
}
