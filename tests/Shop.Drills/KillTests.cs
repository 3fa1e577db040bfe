using System.Collections.Concurrent;
using Shop.Catalog;
using Shop.Drills.Support;
using Shop.Orders;
using Xunit.Abstractions;

namespace Shop.Drills;

/// <summary>Kills replicas in the middle of their commits, and then compares Mesh's state, the tables and the broker.</summary>
public sealed class KillTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const int InitialStock = 100_000;
    private const int PaymentAmount = 1_000_000; // more than any total

    // Deferred triggers run during COMMIT. They show the table in pg_stat_activity, so that a kill can hit that commit.
    // In mesh_state, the slow commit is the one that places an order.
    // The table committed_price records each price change, also if the client never got its response.
    private const string SlowCommits = """
        create function slow_commit() returns trigger language plpgsql as $$
        begin
          perform set_config('application_name', split_part(current_setting('application_name'), ' ', 1) || ' ' || tg_table_name, true);
          perform pg_sleep(0.1);
          return null;
        end $$;
        create constraint trigger slow after update on shop."Products" initially deferred for each row execute function slow_commit();
        create constraint trigger slow after insert on shop."StockMovements" initially deferred for each row execute function slow_commit();
        create constraint trigger slow_order after update on mesh_state initially deferred
          for each row when (new.service = 'order' and old.state is null and new.state is not null) execute function slow_commit();

        create function slow_statement() returns trigger language plpgsql as 'begin perform pg_sleep(0.01); return null; end';
        create trigger slow after update on mesh_state for each statement execute function slow_statement();

        create table committed_price (price numeric not null);
        create function record_price() returns trigger language plpgsql as
          'begin insert into committed_price values (new."Price"); return null; end';
        create trigger record after update on shop."Products" for each row execute function record_price();
        """;

    private static readonly string[] Skus = ["tea", "mug"];
    private static readonly string[] Tables = ["Products", "mesh_state", "StockMovements"];

    private readonly ConcurrentDictionary<string, bool> _isPaidByOrder = new();
    private readonly ConcurrentDictionary<string, bool> _isWithdrawnByOrder = new();
    private volatile bool _isLoading = true;

    private ShopDeployment Shop { get; } = new("Kills", new RabbitMqServer(), new() { ["Orders:PaymentTimeout"] = "00:00:05" });

    public Task InitializeAsync() => Shop.StartAsync();

    public async Task DisposeAsync() => await Shop.DisposeAsync();

    [Fact]
    public async Task Shop_ReplicasKilledDuringSlowCommits_KeepsStateRowsAndEventsInAgreement()
    {
        await Task.WhenAll(Skus.Select(sku => Shop.AddStockAsync(sku, InitialStock)));
        await Shop.QueryAsync<int>(SlowCommits);
        var kills = Drill.IsLong ? 30 : 3;

        await Task.WhenAll(new Func<Task>[] { () => KillAsync(kills), () => BuyAsync("tea"), () => BuyAsync("mug"), ChangePricesAsync }
            .Select(RunUntilOneEndsAsync));
        await Shop.WaitUntilAsync("no order waits, and all mailboxes are empty", $"""
            not exists (select from {ShopDeployment.Orders} where status in ('Placed', 'AwaitingPayment'))
            and not exists (select from mesh_message)
            """);
        await WaitForPaymentsAsync();

        var events = await Shop.Broker.ReadEventsAsync();
        Assert.Equal(Skus.Order(), events.OfType<ProductAdded>().Select(product => product.Sku).Order()); // every start runs the seeder
        var prices = await Shop.QueryAsync<decimal>("select price from committed_price order by price");
        Assert.Equal(prices, events.OfType<PriceChanged>().Select(change => change.Price).Order());
        var statuses = await AssertOrdersAsync(events);
        var movements = await AssertStockAsync(events);

        Assert.Contains(OrderStatus.Paid, statuses);
        Assert.Contains(OrderStatus.Expired, statuses);
        Assert.Contains(OrderStatus.Withdrawn, statuses);
        var duplicates = (await Shop.Broker.ReadEventMessagesAsync()).Count - events.Count;
        output.WriteLine(
            $"{kills} kills, {statuses.Count} orders that were all listed at once, {movements} stock rows, {prices.Count} price changes, " +
            $"{events.Count} events, and {duplicates} repeated publications with a known ID.");
    }

    private async Task RunUntilOneEndsAsync(Func<Task> loop)
    {
        try
        {
            await loop();
        }
        finally
        {
            _isLoading = false;
        }
    }

    private async Task KillAsync(int kills)
    {
        for (var kill = 0; kill < kills && _isLoading; kill++)
        {
            var placed = _isPaidByOrder.Count;
            await Wait.UntilAsync("more orders are placed", () => Task.FromResult(!_isLoading || _isPaidByOrder.Count >= placed + 8));

            var table = Tables[kill % Tables.Length];
            var sql = $"select split_part(application_name, ' ', 1) from pg_stat_activity where application_name like '% {table}'";
            string? victim = null;
            await Wait.UntilAsync(
                $"a replica commits a row of {table}",
                async () => (victim = (await Shop.QueryAsync<string>(sql)).FirstOrDefault()) is not null || !_isLoading,
                intervalMilliseconds: 20);

            if (victim is not null)
            {
                var replica = Shop.Replicas.Single(candidate => candidate.Name == victim);
                await replica.KillAsync();
                await replica.StartAsync();
            }
        }
    }

    private async Task BuyAsync(string sku)
    {
        for (var number = 1; _isLoading; number++)
        {
            var (id, buyer, pays) = ($"{sku}-{number}", $"{sku}-buyer", number % 3 != 0);
            await Shop.PlaceOrderAsync(id, new(buyer, sku, Count: 2));
            Assert.Contains(await Shop.GetAsync<List<Order>>($"/orders?buyer={buyer}"), order => order.Id == id);

            _isPaidByOrder[id] = pays;
            if (pays)
            {
                // The provider sends each payment twice, so two replicas receive it at about the same time.
                await Task.WhenAll(Shop.Broker.PayAsync(id, id, PaymentAmount), Shop.Broker.PayAsync(id, id, PaymentAmount));
            }
            else if (sku == "mug")
            {
                var response = await Shop.SendAsync(HttpMethod.Post, $"/orders/{id}/withdrawal");
                _isWithdrawnByOrder[id] = response.IsSuccessStatusCode;
            }

            await Task.Delay(500); // limits the load
        }
    }

    private async Task ChangePricesAsync()
    {
        for (var price = 10; _isLoading; price++)
        {
            await Shop.ChangePriceAsync("tea", price);
            await Task.Delay(200); // limits the load
        }
    }

    private async Task WaitForPaymentsAsync()
    {
        await Wait.UntilAsync("the broker has delivered all payments", async () => await Shop.Broker.CountPendingPaymentsAsync() == 0);
        await Shop.WaitUntilAsync("all payments are recorded", $"""
            (select count(*) from {ShopDeployment.Orders} where paid > 0) >= {_isPaidByOrder.Values.Count(isPaid => isPaid)}
            and not exists (select from mesh_message)
            """);
    }

    private async Task<List<OrderStatus>> AssertOrdersAsync(List<ShopEvent> events)
    {
        Assert.Equal(_isPaidByOrder.Keys.Order(), (await Shop.QueryAsync<string>($"select id from {ShopDeployment.Orders}")).Order());
        var statuses = new List<OrderStatus>();
        foreach (var (id, isPaid) in _isPaidByOrder)
        {
            var order = await Shop.GetOrderAsync(id);
            var (status, changes) = (order.Status, await Shop.ReadMovementsAsync(id));
            var published = events.OfType<OrderChanged>().Where(change => change.OrderId == id).Select(change => change.Status);

            // An order can expire, if a failover delays its payment or its withdrawal.
            Assert.Equal((id, isPaid ? PaymentAmount : 0m), (id, order.AmountPaid));
            Assert.Equal((id, _isWithdrawnByOrder.GetValueOrDefault(id)), (id, status == OrderStatus.Withdrawn));
            Assert.Equal((id, status == OrderStatus.Paid && isPaid ? "-2" : "-2 2"), (id, string.Join(' ', changes)));
            Assert.Equal((id, $"Placed AwaitingPayment {status}"), (id, string.Join(' ', published)));
            statuses.Add(status);
        }

        return statuses;
    }

    private async Task<int> AssertStockAsync(List<ShopEvent> events)
    {
        var rows = 0;
        foreach (var sku in Skus)
        {
            var runningTotals = await Shop.QueryAsync<int>($"""
                select (sum("Change") over (order by "Id"))::int from shop."StockMovements" where "Sku" = '{sku}' order by "Id"
                """);
            var published = events.OfType<StockChanged>().Where(change => change.Sku == sku).Select(change => change.Available);
            Assert.Equal(runningTotals, published);
            Assert.Equal(runningTotals[^1], (await Shop.GetAsync<Stock>($"/products/{sku}/stock")).Available);
            rows += runningTotals.Count;
        }

        return rows;
    }
}
