using Mesh.Tests.Support;
using Npgsql;
using Shop.Orders;

namespace Shop.Drills.Support;

/// <summary>PostgreSQL, a broker and two replicas of the shop. Their logs stay in the folder <c>logs</c> beside this assembly.</summary>
public sealed class ShopDeployment : IAsyncDisposable
{
    /// <summary>The views of all orders, for the <c>from</c> clause of a query.</summary>
    public const string Orders = """
        (select key as id, state -> 'view' ->> 'status' as status, (state -> 'view' ->> 'amountPaid')::numeric as paid
         from mesh_state_view where service = 'order') as orders
        """;

    private readonly PostgresServer _postgres = new();
    private readonly HttpClient _http = new();
    private readonly NpgsqlDataSource _database;
    private readonly string _directory;
    private int _requests;

    public ShopDeployment(string name, BrokerServer broker, Dictionary<string, string> settings)
    {
        _directory = Path.Combine(AppContext.BaseDirectory, "logs", name);
        if (Directory.Exists(_directory))
        {
            Directory.Delete(_directory, recursive: true);
        }

        Directory.CreateDirectory(_directory);
        _database = NpgsqlDataSource.Create(_postgres.ConnectionTo("public"));
        Broker = broker;
        Proxy = new(broker);
        settings = new(settings)
        {
            ["ConnectionStrings:shop"] = _postgres.ConnectionTo("public"),
            ["ConnectionStrings:broker"] = broker.GetUrl(Proxy.Port),
        };
        Replicas = [new("replica1", _directory, settings), new("replica2", _directory, settings)];
    }

    public BrokerServer Broker { get; }

    public BrokerProxy Proxy { get; }

    public IReadOnlyList<Replica> Replicas { get; }

    public async Task StartAsync()
    {
        await _postgres.InitializeAsync();
        await Task.WhenAll(StartBrokerAsync(), StartReplicasAsync());
    }

    public Task StartBrokerAsync() => Broker.StartAsync(_directory);

    public Task StartReplicasAsync() => Task.WhenAll(Replicas.Select(replica => replica.StartAsync()));

    public Task KillReplicasAsync() => Task.WhenAll(Replicas.Select(replica => replica.KillAsync()));

    public Task PlaceOrderAsync(string id, NewOrder order) => ExpectSuccessAsync(HttpMethod.Put, $"/orders/{id}", order);

    public Task<Order> GetOrderAsync(string id) => GetAsync<Order>($"/orders/{id}");

    public async Task<Order> WithdrawAsync(string id) =>
        (await (await ExpectSuccessAsync(HttpMethod.Post, $"/orders/{id}/withdrawal")).Content.ReadFromJsonAsync<Order>())!;

    public Task ChangePriceAsync(string sku, int price) => ExpectSuccessAsync(HttpMethod.Put, $"/products/{sku}/price?price={price}");

    public Task AddStockAsync(string sku, int count) => ExpectSuccessAsync(HttpMethod.Post, $"/products/{sku}/stock?change={count}");

    public async Task<T> GetAsync<T>(string path) =>
        (await (await ExpectSuccessAsync(HttpMethod.Get, path)).Content.ReadFromJsonAsync<T>())!;

    /// <summary>Sends a request to the replicas in turn, until one of them gives an answer that is neither a server error nor an overload.</summary>
    public async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, object? body = null)
    {
        var attempt = Interlocked.Increment(ref _requests);
        var requestId = $"request-{attempt}";
        HttpResponseMessage? response = null;
        await Wait.UntilAsync($"{method} {path} is answered", async () =>
        {
            var replica = Replicas[attempt++ % Replicas.Count];
            replica.RestartIfRemoved();
            using var request = new HttpRequestMessage(method, new Uri(replica.Address, path));
            request.Content = body is null ? null : JsonContent.Create(body);
            request.Headers.Add("Idempotency-Key", requestId);
            try
            {
                response = await _http.SendAsync(request);
                return (int)response.StatusCode is < 500 and not 429;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        }, intervalMilliseconds: 20);
        return response!;
    }

    /// <summary>Runs SQL, and returns the first column of its result.</summary>
    public async Task<List<T>> QueryAsync<T>(string sql)
    {
        await using var command = _database.CreateCommand(sql);
        await using var reader = await command.ExecuteReaderAsync();
        var values = new List<T>();
        while (await reader.ReadAsync())
        {
            values.Add(reader.GetFieldValue<T>(0));
        }

        return values;
    }

    /// <summary>Returns the changes of the stock that an order has caused.</summary>
    public Task<List<int>> ReadMovementsAsync(string orderId) =>
        QueryAsync<int>($"""select "Change" from shop."StockMovements" where "Reason" = 'order {orderId}' order by "Id" """);

    public Task WaitUntilAsync(string description, string sqlCondition) => Wait.UntilAsync(description, async () =>
    {
        foreach (var replica in Replicas)
        {
            replica.RestartIfRemoved();
        }

        return (await QueryAsync<bool>($"select {sqlCondition}")).Single();
    });

    public async ValueTask DisposeAsync()
    {
        await KillReplicasAsync();
        await Broker.DisposeAsync();
        Proxy.Dispose();
        _http.Dispose();
        await _database.DisposeAsync();
        await _postgres.DisposeAsync();
    }

    private async Task<HttpResponseMessage> ExpectSuccessAsync(HttpMethod method, string path, object? body = null)
    {
        var response = await SendAsync(method, path, body);
        Assert.True(response.IsSuccessStatusCode, $"{method} {path}: {response.StatusCode} {await response.Content.ReadAsStringAsync()}");
        return response;
    }
}
