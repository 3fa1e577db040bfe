using Mesh;
using Tenants;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddAuthentication().AddJwtBearer();
builder.Services.AddAuthorization();
builder.AddMesh(mesh => mesh
    .AddService<IOrders, OrdersService>()
    .AddService<IOrder, OrderService>()
    .AddService<IStock, StockService>()
    .AddContext<Caller>()
    .AddFilter<TenantFilter>()
    .AddAuthorization(options => options.AllowOperators = true)); // pbm has its own authentication

var app = builder.Build();
app.UseMeshProblemDetails();
app.UseFileServer(); // the admin page

// Every Mesh call of these endpoints carries the caller and the user from the validated token.
var api = app.MapGroup("").RequireAuthorization().WithContext(http => Caller.From(http.User)).WithUser();
api.MapMeshServices("/mesh").WithTopics(typeof(OrderPlaced));
api.MapPost("/customers/{customer}/orders", async (string customer, NewOrder order, IMesh mesh, IMeshContext<Caller> caller) =>
    await mesh.Get<IOrders>(caller.Value.GetKey(customer)).Place(order.Product, order.Count));

app.Run();

internal sealed record NewOrder(string Product, int Count);
