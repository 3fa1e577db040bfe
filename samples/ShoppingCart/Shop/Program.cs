using Mesh;
using Shop;

var builder = WebApplication.CreateBuilder(args);
builder.AddMesh(mesh =>
{
    mesh.AddService<ICart, CartService>(cart => cart.ExpireAfter = cart.ForgetAfter = TimeSpan.FromDays(1)) // with or without a store
        .AddService<IRateLimiter, RateLimiterService>()
        .AddService<ISales, SalesService>()
        .AddService<IPrices, PriceService>();

    if (builder.Configuration.GetConnectionString("shop") is { } database) // Aspire sets it
    {
        // Replicas store all state, because only the database can keep two of them from serving the same key.
        mesh.UsePostgresCluster(database).ConfigureService("rate-limiter", limiter => limiter.ExpireAfter = TimeSpan.FromMinutes(2));
    }
    else
    {
        mesh.ConfigureService("rate-limiter", limiter => (limiter.State, limiter.ForgetAfter) = ("memory", TimeSpan.FromMinutes(2)));
    }
});
builder.Services.AddCors();
builder.Services.AddHybridCache();
builder.Services.AddSingleton<IPriceStore, SlowPriceStore>();
builder.Services.AddHealthChecks().AddMesh();

var app = builder.Build();
app.UseOrdersPage();
app.MapShop();
app.MapMesh("/mesh");
app.MapHealthChecks("/health");
app.Run();
