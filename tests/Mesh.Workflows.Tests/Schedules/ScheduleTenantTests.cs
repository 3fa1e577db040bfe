using Mesh.Workflows.Tests.Recipes;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Cron;

/// <summary>Runs schedules under the tenant filters of the manual and of the sample.</summary>
public sealed class ScheduleTenantTests(ITestOutputHelper output) : ScheduleTest(output)
{
    private const string Due = "2030-01-01T01:00:00Z";

    private static readonly Caller Acme = new("acme");
    private static readonly Caller Application = new("", HasAllTenants: true);

    private readonly RefusingFilter _refusingFilter = new();

    [MeshService("report")]
    public interface IReport : IWorkflow<string, string>;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Run_WithATenant_BelongsToThatTenant(bool isTriggered)
    {
        await StartAsync(mesh => AddReport(mesh.AddFilter<TenantFilter>(), Acme));

        await (isTriggered ? Cluster.TriggerAsync("report") : AdvanceAsync(1));
        await Cluster.WaitUntilIdleAsync();

        var key = (await GetScheduleAsync()).LastRunKey!;
        Assert.StartsWith("acme/report/2030-", key, StringComparison.Ordinal);
        Assert.Equal("db-acme", await ReadAsync(Acme, key));
        Assert.Equal("forbidden", await ReadAsync(new("report"), key));
    }

    [Fact]
    public async Task Startup_FilterRefusesAScheduleWithoutACaller_FailsWithTheRemedy()
    {
        var error = await Assert.ThrowsAsync<MeshConfigurationException>(
            () => StartAsync(mesh => AddReport(mesh.AddFilter<TenantFilter>(), caller: null)));

        Assert.Contains("The schedule 'report' has no caller", error.Message, StringComparison.Ordinal);
        Assert.Contains("WithContext", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_ForAllTenants_RunsAndBelongsToNoTenant()
    {
        await StartAsync(mesh => AddReport(mesh.AddFilter<TenantFilter>(), Application));

        await AdvanceAsync(1);

        var key = (await GetScheduleAsync()).LastRunKey!;
        Assert.Equal($"mesh:no-tenant/report/{Due}", key);
        Assert.Equal("db-mesh:no-tenant", await ReadAsync(Application, key));
        Assert.Equal("forbidden", await ReadAsync(new("report"), key));
    }

    [Fact]
    public async Task Run_UnderTheFilterOfTheSample_GetsItsTenantAndItsDueTime()
    {
        await StartAsync(mesh =>
        {
            AddChores(mesh).AddContext<Tenants.Caller>().AddFilter<Tenants.TenantFilter>();
            Add("acme", new("acme", "anna"));
            Add("all", Tenants.Caller.Application);
            Add("one", new("acme", "anna"));

            void Add(string name, Tenants.Caller caller) => mesh.AddSchedule<IChores>(
                name, Hourly, "UTC", chores => chores.Sweep(name), options => options.WithContext(caller));
        });

        await AdvanceAsync(1);

        Assert.Equal(
            [$"acme/{Due}", $"mesh:no-tenant/all/{Due}", $"acme/one/{Due}"],
            (await Cluster.Background.ListSchedulesAsync()).Select(schedule => schedule.LastRunKey));
        Assert.Equal(["acme 01T01:00", "all 01T01:00", "one 01T01:00"], Runs.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Run_RefusedByASendFilter_WaitsUntilTheFilterAcceptsIt()
    {
        await StartAsync(mesh => Sweep(Hourly)(mesh.AddFilter<RefusingFilter>()));
        _refusingFilter.Refuses = true;

        var refusal = await Assert.ThrowsAsync<MeshException>(async () => await Cluster.TriggerAsync("sweep"));
        await AdvanceAsync(1);

        Assert.Equal("forbidden", refusal.Code);
        Assert.Empty(Runs);
        Assert.NotEmpty(FindLines($"Refused sweep/{Due}."));

        _refusingFilter.Refuses = false;
        await AdvanceAsync(0.1);

        Assert.Equal(["hall 01T01:00"], Runs);
    }

    [Theory]
    [InlineData(0, $"sweep/{Due}")]
    [InlineData(2_000, null)]
    public async Task Run_WithAnEmptyOrInvalidPrefix_StartsOnlyWithAValidKey(int length, string? expected)
    {
        await StartAsync(mesh => AddChores(mesh).AddFilter<BranchPrefixFilter>().AddSchedule<IChores>(
            "sweep", Hourly, "UTC", chores => chores.Sweep("hall"), options => options.WithContext(new Branch(new('x', length)))));

        await AdvanceAsync(1);

        Assert.Equal((expected, expected is null ? 0 : 1), ((await GetScheduleAsync()).LastRunKey, Runs.Length));
    }

    /// <summary>A node without the filter chooses the same keys as release 1.7.</summary>
    [Fact]
    public async Task Occurrences_DuringAnUpgradeAndARollback_RunOnceAndSeeTheRunUnderTheOtherKey()
    {
        await StartAsync(Old);
        await AdvanceAsync(1);
        await StartNodeAsync(New);
        await AdvanceAsync(1);
        await Cluster.StopNode("node1");
        await AdvanceAsync(1);
        await ApproveAsync($"audit/{Due}");

        await AdvanceAsync(1);
        await RestartAsync(Old);
        await AdvanceAsync(1);
        await ApproveAsync("acme/audit/2030-01-01T04:00:00Z");
        await AdvanceAsync(1);

        Assert.Equal(["books 01T01:00", "books 01T04:00", "books 01T06:00"], Runs);
        Assert.Equal(3, (await GetScheduleAsync()).SkipCount);
        Assert.Single(FindLines("Schedule stored"));

        static void Old(MeshBuilder mesh) => Audit(options => options.WithContext(Acme))(mesh.AddContext<Caller>());

        static void New(MeshBuilder mesh) => Old(mesh.AddFilter<TenantFilter>());

        async Task ApproveAsync(string key)
        {
            await Cluster.WithContext(Application).Get<IAudit>(key).Approve(new("anna"));
            await Cluster.WaitUntilIdleAsync();
        }
    }

    protected override void AddServices(IServiceCollection services) =>
        services.AddScoped<CurrentTenant>().AddScoped<TenantDatabase>().AddSingleton(_refusingFilter);

    private static void AddReport(MeshBuilder mesh, Caller? caller) => mesh
        .AddContext<Caller>()
        .AddStepFilter<TenantStepFilter>()
        .AddWorkflow<IReport, ReportWorkflow>()
        .AddSchedule<IReport>(
            "report", Hourly, "UTC", report => report.StartAsync("sales"), caller is null ? null : options => options.WithContext(caller));

    private async Task<string?> ReadAsync(Caller caller, string key)
    {
        try
        {
            return (await Cluster.WithContext(caller).Get<IReport>(key).GetStatusAsync()).Result;
        }
        catch (MeshException error)
        {
            return error.Code;
        }
    }

    public sealed class RefusingFilter : IMeshSendFilter
    {
        public bool Refuses { get; set; }

        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);

        public void OnSend(MeshSend send)
        {
            if (Refuses)
            {
                throw MeshException.Forbidden($"Refused {send.Key}.");
            }
        }
    }

    public sealed class BranchPrefixFilter(IMeshContext<Branch> branch) : IMeshSendFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);

        public void OnSend(MeshSend send)
        {
        }

        string IMeshSendFilter.GetJobKeyPrefix(MeshSend send) => branch.Value.Name;
    }
}
