using Mesh;
using Mesh.Configuration;
using Microsoft.EntityFrameworkCore;
using Shop;
using Shop.Brokers;
using Shop.Catalog;
using Shop.Orders;

var builder = WebApplication.CreateBuilder(args);
var database = builder.Configuration.GetConnectionString("shop")!;
var broker = new Uri(builder.Configuration.GetConnectionString("broker")!);

builder.Services.AddDbContextPool<ShopDb>(options => options
    .UseNpgsql(database, npgsql => npgsql.EnableRetryOnFailure())
    .UseMeshOutbox()); // lets the context send messages in its transaction
builder.Services.AddScoped<TransactionBehavior>().AddScoped<ChangePriceHandler>().AddScoped<CatalogSeeder>();
builder.Services.Configure<OrderOptions>(builder.Configuration.GetSection("Orders"));
builder.AddMesh(mesh => mesh
    .UsePostgresCluster(database)
    .UseDbContext<ShopDb>() // lets services write tables in their commit
    .AddService<IStock, StockService>()
    .AddService<IPriceJobs, PriceJobs>()
    .AddService<ICatalogReports, CatalogReports>()
    .AddSchedule<ICatalogReports>("sold-out-report", "0 6 * * *", "UTC", reports => reports.ReportSoldOut())
    .AddWorkflow<IOrder, OrderWorkflow>(order => order.KeepFor = TimeSpan.FromDays(365))
    .AddService<IEventForwarder, EventForwarder>(forwarder =>
    {
        forwarder.MessageOrder = MessageOrder.Strict;
        forwarder.MessageAttempts = ServiceSettings.UnlimitedAttempts;
        forwarder.MaxRetryDelay = TimeSpan.FromSeconds(10);
        forwarder.BackgroundTimeout = TimeSpan.FromSeconds(10);
    }));

builder.Services.AddSingleton<IBroker>(_ => broker.Scheme == "nats" ? new NatsBroker(broker) : new RabbitMqBroker(broker));
builder.Services.AddHostedService<PaymentConsumer>();

var app = builder.Build();
await using (var scope = app.Services.CreateAsyncScope())
{
    await scope.ServiceProvider.GetRequiredService<ShopDb>().Database.MigrateAsync();
    await scope.ServiceProvider.GetRequiredService<CatalogSeeder>().SeedAsync();
}

app.UseMeshProblemDetails();
app.MapMesh("/mesh"); // health checks, metrics and the dashboard
app.MapCatalog();
app.MapPrices();
app.MapOrders();
app.Run();
