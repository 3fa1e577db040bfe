using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class ViewTests(ITestOutputHelper output) : CaseTest(output)
{
    [Fact]
    [Fast]
    public async Task View_ThatTheMethodSets_IsReadableAfterTheEndAndAddsNoHistory()
    {
        await StartClusterAsync(PayAsync);
        Assert.Null(await Case.GetViewAsync());
        await Case.StartAsync("anna");
        Assert.Equal(new CaseView("anna", CaseStage.Open), await Case.GetViewAsync());

        await Case.Pay(new(5));

        Assert.Equal(new CaseView("anna", CaseStage.Paid, "5"), await Case.GetViewAsync());
        var status = await Case.GetStatusAsync();
        Assert.Equal((WorkflowPhase.Completed, "Paid"), (status.Phase, status.View?.GetProperty("stage").GetString()));
        Assert.Equal(["start", "payment"], (await Case.GetHistoryAsync()).Select(entry => entry.Name));
    }

    [Fact]
    public async Task Query_OfTheView_FiltersOrdersAndSkipsInstancesWithoutOne()
    {
        await StartClusterAsync(PayAsync);
        foreach (var (key, owner) in new[] { ("1", "ben"), ("2", "anna"), ("3", "anna"), ("4", "nobody") })
        {
            await Cluster.Get<ICase>(key).StartAsync(owner);
        }

        await Cluster.Get<ICase>("3").Pay(new(5));
        var (cases, open) = (Cluster.Query<ICase, CaseView>(), new[] { CaseStage.Open, CaseStage.Closed });

        Assert.Equal("2", await FindAsync(cases.Where(view => view.Owner == "anna" && open.Contains(view.Stage))));
        Assert.Equal("1 2", await FindAsync(cases.Where(view => view.Stage != CaseStage.Paid)));
        Assert.Equal("1 3 2", await FindAsync(cases.OrderByDescending(view => view.Owner)));
        Assert.Equal((3, 0), (await cases.CountAsync(), await cases.Where(view => view.Owner == null).CountAsync()));
        Assert.Equal("5", (await cases.WithKeyPrefix("3").SingleAsync()).Value.Reason);
        Assert.Equal(1, await Cluster.Query<ICase, HttpNames>().Where(names => names.Owner != "anna").CountAsync());
        var (_, info) = await Cluster.Query<ICase, WorkflowInfo>().Where(one => one.Phase != WorkflowPhase.Running).SingleAsync();
        Assert.Equal((null, "anna"), (info.Reason, info.View?.GetProperty("owner").GetString()));
    }

    [Fact]
    public async Task Query_WithAConditionOnTheInstance_SkipsTheViewOfATerminatedOne()
    {
        await StartCaseAsync(PayAsync);
        await Cluster.Get<ICase>("other").StartAsync("input");
        await Case.TerminateAsync();
        var open = Cluster.Query<ICase, CaseView>().Where(view => view.Stage == CaseStage.Open);

        Assert.Equal(2, await open.CountAsync());
        Assert.Equal("other", await FindAsync(open.WhereInstance(instance => instance.Phase == WorkflowPhase.Running)));
        Assert.Equal("", await FindAsync(open.WhereInstance(instance => instance.StartedAt > Clock.GetUtcNow() + Day)));
        Assert.Throws<ArgumentException>(() => Cluster.Query<ICase, WorkflowInfo>().WhereInstance(instance => instance.EndedAt == null));
    }

    [Fact]
    public async Task Query_UnderTheApplicationsNamingPolicy_FindsTheView()
    {
        ConfigureMore = mesh => mesh.ConfigureJson(json => json.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseUpper);
        await StartCaseAsync(PayAsync);

        Assert.Equal(Key, await FindAsync(Cluster.Query<ICase, CaseView>().Where(view => view.Owner == "input")));
    }

    [Fact]
    public async Task View_OfAFinishedRound_SurvivesAReplay()
    {
        await StartCaseAsync(
            async run =>
            {
                run.Context.SetView(new CaseView("nobody", CaseStage.Open));
                return await run.Context.LoopAsync("payments", "", last => last != "end", async (round, _) =>
                {
                    var note = (await round.ReceiveAsync<Payment>("payment")).Note;
                    if (note.Length > 0)
                    {
                        round.SetView(new CaseView(note, CaseStage.Paid));
                    }

                    return note;
                });
            },
            hocon: "mesh.workflows.always-replay = on");

        await Case.Pay(new(1, "anna"));
        await Case.Pay(new(1));

        Assert.Equal("anna", (await Case.GetViewAsync())?.Owner);
    }

    [Fact]
    public async Task View_ThatADeploymentAdds_IsStoredByTheNextTurnInTheExtendedFormat()
    {
        static async Task<string> WaitAsync(Run run, bool hasView)
        {
            if (hasView)
            {
                run.Context.SetView(new CaseView(run.Input, CaseStage.Open));
            }

            await run.Context.ReceiveAsync<Payment>("first");
            return (await run.Context.ReceiveAsync<Payment>("second")).Note;
        }

        await StartCaseAsync(run => WaitAsync(run, hasView: false));
        Assert.Equal(1, ReadStored().Format);

        await DeployAsync(run => WaitAsync(run, hasView: true));
        await Case.Pay(new(1));

        Assert.Equal(("input", 2), ((await Case.GetViewAsync())?.Owner, ReadStored().Format));
    }

    [Theory]
    [InlineData("large", "value-too-large", "The view of 'case'")]
    [InlineData("other type", "invalid-operation", "must be a CaseView")]
    [InlineData("in a step", "not-deterministic", "inside a step")]
    public async Task SetView_WithAMistake_Blocks(string mistake, string code, string text)
    {
        await StartCaseAsync(async run =>
        {
            if (mistake == "other type")
            {
                run.Context.SetView(new Payment(1));
            }

            run.Context.SetView(new CaseView("anna", CaseStage.Open, new('x', mistake == "large" ? 40_000 : 1)));
            await run.Context.StepAsync("step", _ => run.Context.SetView(new CaseView("ben", CaseStage.Open)));
            return "";
        });

        AssertBlocked(await RunAsync(), code, text);
    }

    private static async Task<string> FindAsync(MeshQuery<CaseView> query) =>
        string.Join(' ', await query.Select(item => item.Key).ToListAsync());

    private static async Task<string> PayAsync(Run run)
    {
        if (run.Input != "nobody")
        {
            run.Context.SetView(new CaseView(run.Input, CaseStage.Open));
        }

        var payment = await run.Context.ReceiveAsync<Payment>("payment");
        run.Context.SetView(new CaseView(run.Input, CaseStage.Paid, $"{payment.Cents}"));
        return "paid";
    }

    /// <summary>Names a member of the view as an HTTP caller does.</summary>
    private sealed record HttpNames([property: JsonPropertyName("view.owner")] string? Owner);
}
