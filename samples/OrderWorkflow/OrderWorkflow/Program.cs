using Mesh;
using Ordering;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
builder.Services.Configure<OrderOptions>(builder.Configuration.GetSection("Orders"));
builder.Services.AddSingleton<FakeDepot>();
builder.Services.AddSingleton<ICarrier, FakeCarrier>();
builder.Services.AddSingleton<IPaymentProvider, FakePaymentProvider>();
builder.AddMesh(mesh => mesh
    .AddService<IStock, StockService>()
    .AddWorkflow<IOrder, OrderWorkflow>());

var app = builder.Build();
app.MapMesh("/mesh"); // the HTTP API and the dashboard
app.Run();
