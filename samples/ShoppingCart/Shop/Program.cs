using Mesh;
using Shop;

var builder = WebApplication.CreateBuilder(args);
builder.AddMesh(mesh => mesh
    .AddService<ICart, CartService>(cart => cart.ExpireAfter = cart.ForgetAfter = TimeSpan.FromDays(1)) // with or without a store
    .AddService<IRateLimiter, RateLimiterService>(limiter => (limiter.State, limiter.ForgetAfter) = ("memory", TimeSpan.FromMinutes(2)))
    .AddService<ISales, SalesService>()
    .AddService<IPrices, PriceService>());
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
