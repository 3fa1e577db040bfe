using Mesh;
using Template._1;

var builder = WebApplication.CreateBuilder(args);
builder.AddMesh(mesh => mesh
    .AddService<ICounter, CounterService>()
    .AddAuthorization(options => options.CheckWorkflowCalls = options.CheckSendsWithoutUser = true)); // enforces any [Authorize]
builder.Services.AddHealthChecks().AddMesh();

var app = builder.Build();
app.MapMesh(); // serves the HTTP API, the metrics and the dashboard under /mesh
app.MapHealthChecks("/health");
app.MapGet("/counts/{name}", (string name, IMesh mesh) => mesh.Get<ICounter>(name).Show());
app.Run();
