using Mesh;
using Mesh.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Shop.Drills.Support;

namespace Shop.Drills.Sending;

/// <summary>Tests <c>docs/guides/ef-core.md</c>. Each request has its own product, whose SKU starts with the place.</summary>
public sealed class SendingTests : IAsyncLifetime
{
    // While the table hold has a row, the COMMIT of a price does not return. The commit of a SKU that ends with "stored" is durable, and
    // waits for a standby that does not exist. Any other commit sleeps before it is durable.
    private const string Schema = """
        create table received_event (sku text);
        create table key_commit (sku text);
        create table notification (sku text);
        create table hold ();
        create function hold_commit() returns trigger language plpgsql as $$
        begin
          if exists (select from hold) then
            if new."Sku" like '%stored' then set local synchronous_commit = on; else perform pg_sleep(600); end if;
          end if;
          return null;
        end $$;
        create constraint trigger hold after update on shop."Products" initially deferred for each row execute function hold_commit();
        """;

    private const string HeldCommits = "pg_stat_activity where wait_event in ('SyncRep', 'PgSleep')";
    private const string CutHeldCommits = $"select pg_terminate_backend(pid) from {HeldCommits}";
    private const string ChangedProducts = """select "Sku" from shop."Products" where "Price" = 2""";

    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromMinutes(4) };
    private static readonly string[] Places = ["endpoint", "step", "message", "event", "call"];

    private readonly PostgresServer _postgres = new();
    private readonly List<Replica> _processes = [];

    private string ConnectionString => _postgres.ConnectionTo("public");

    public async Task InitializeAsync()
    {
        await _postgres.InitializeAsync();
        await using var db = CreateContext();
        await db.Database.MigrateAsync();
        await ExecuteAsync(Schema);
    }

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_processes.Select(process => process.KillAsync()));
        await _postgres.DisposeAsync();
    }

    [Fact]
    public async Task Handler_CommitCutOrKilledInEveryPlace_KeepsRowsAndEventsInAgreement()
    {
        var node = CreateProcess("node", hasNode: true);
        await node.StartAsync();

        var (cut, cutRequests) = await HoldCommitsAsync(node, "cut");
        await ExecuteAsync(CutHeldCommits);
        await cutRequests;
        await AssertChangedOnceAsync(cut);

        var (killed, killedRequests) = await HoldCommitsAsync(node, "killed");
        await node.KillAsync();
        await ExecuteAsync(CutHeldCommits);
        await Assert.ThrowsAsync<HttpRequestException>(() => killedRequests);
        await node.StartAsync();

        // Mesh repeats steps, messages and events. Nobody repeats the HTTP requests, so two changes have neither a row nor an event.
        await AssertChangedOnceAsync([.. cut, .. killed.Except(["endpoint-killed-lost", "call-killed-lost"])]);
    }

    [Fact]
    public async Task ApiWithoutNode_WorkersStopAndStart_DeliversEverySendAndListensOnlyForHttp()
    {
        var api = CreateProcess("api", hasNode: false);
        var (first, second) = (CreateProcess("worker1", hasNode: true), CreateProcess("worker2", hasNode: true));
        var (changes, notifications) = (new List<string>(), new List<string>());
        await Task.WhenAll(api.StartAsync(), first.StartAsync());

        await SendAsync("running");
        await AssertDeliveredAsync();

        await Task.WhenAll(first.StopAsync(), SendAsync("stopping"));
        await SendAsync("stopped");
        Assert.Equal(["endpoint-stopped"], await QueryAsync($"""{ChangedProducts} and "Sku" like '%stopped'"""));

        await Task.WhenAll(first.StartAsync(), second.StartAsync(), SendAsync("starting"));
        await Task.WhenAll(first.StopAsync(), SendAsync("moving"));
        await AssertDeliveredAsync();

        Assert.Equal([api.Address.Port], api.GetListeningPorts());
        Assert.Contains(second.GetListeningPorts(), port => port != second.Address.Port);

        Task SendAsync(string phase)
        {
            List<string> skus = [.. Places.Except(["call"]).Select(place => $"{place}-{phase}")];
            changes.AddRange(skus);
            notifications.Add($"stateless-{phase}");
            return Task.WhenAll(skus.Append(notifications[^1]).Select(sku => PostAsync(api, sku)));
        }

        async Task AssertDeliveredAsync()
        {
            await AssertChangedOnceAsync(changes);
            Assert.Equal(notifications.Order(), await QueryAsync("select distinct sku from notification"));
        }
    }

    private static string GetPlace(string sku) => sku.Split('-')[0];

    /// <summary>Runs the handler twice in each place, and returns when all commits hang. Later commits do not hang.</summary>
    private async Task<(List<string> Skus, Task Requests)> HoldCommitsAsync(Replica node, string fault)
    {
        await ExecuteAsync("insert into hold default values");
        List<string> skus = [.. Places.SelectMany(place => new[] { $"{place}-{fault}-lost", $"{place}-{fault}-stored" })];
        var requests = Task.WhenAll(skus.Select(sku => PostAsync(node, sku)));
        await WaitUntilAsync("all commits hang", $"(select count(*) from {HeldCommits}) = {skus.Count}");
        await ExecuteAsync("delete from hold");
        return (skus, requests);
    }

    private async Task AssertChangedOnceAsync(List<string> skus)
    {
        await WaitUntilAsync("all prices are changed, and no work remains", $"""
            (select count(*) from ({ChangedProducts}) as changed) >= {skus.Count}
            and not exists (select from mesh_message)
            and not exists (select from mesh_state_view where service = 'repricing' and state ->> 'view' is null)
            """);

        Assert.Equal(skus.Order(), await QueryAsync(ChangedProducts));
        Assert.Equal(skus.Order(), await QueryAsync("select sku from received_event"));
        var changedByKeys = skus.Where(sku => GetPlace(sku) is "message" or "event" or "call");
        Assert.Equal(changedByKeys.Order(), await QueryAsync("select sku from key_commit"));
    }

    private async Task PostAsync(Replica process, string sku)
    {
        await ExecuteAsync($"""insert into shop."Products" ("Sku", "Name", "Price") values ('{sku}', '', 1)""");
        using var response = await Http.PostAsync(new Uri(process.Address, $"/{GetPlace(sku)}/{sku}"), content: null);
        Assert.True(response.IsSuccessStatusCode, $"The request for {sku} failed with {response.StatusCode}.");
    }

    private Replica CreateProcess(string name, bool hasNode)
    {
        var directory = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "logs", "Sending")).FullName;
        File.Delete(Path.Combine(directory, $"{name}.log"));
        _processes.Add(new(name, directory, new() { ["ConnectionStrings:shop"] = ConnectionString, ["HasNode"] = $"{hasNode}" })
        {
            AssemblyPath = typeof(PricingApp).Assembly.Location,
            ReadyPath = hasNode ? "/mesh/health/ready" : "/",
        });
        return _processes[^1];
    }

    private Task WaitUntilAsync(string description, string sqlCondition) => Wait.UntilAsync(description, async () =>
    {
        _processes.ForEach(process => process.RestartIfRemoved());
        return await QueryAsync($"select ({sqlCondition})::text") is ["true"];
    });

    private async Task ExecuteAsync(string sql)
    {
        await using var db = CreateContext();
        await db.Database.ExecuteSqlRawAsync(sql);
    }

    /// <summary>Returns the sorted values of a query's only column.</summary>
    private async Task<List<string>> QueryAsync(string sql)
    {
        await using var db = CreateContext();
        return [.. (await db.Database.SqlQueryRaw<string>(sql).ToListAsync()).Order()];
    }

    private ShopDb CreateContext() => new(new DbContextOptionsBuilder<ShopDb>().UseNpgsql(ConnectionString).UseMeshOutbox().Options);
}
