using Mesh;
using Template._1;

// With .NET's default of one thread for each processor, a few blocking calls would delay all other work.
ThreadPool.GetMinThreads(out var workerThreads, out var ioThreads);
ThreadPool.SetMinThreads(Math.Max(workerThreads, 32), ioThreads);

var builder = WebApplication.CreateBuilder(args);
builder.AddMesh(MeshSetup.Configure);
builder.Services.AddHealthChecks().AddMesh();

var app = builder.Build();
app.UseMeshProblemDetails(); // gives a failed call its HTTP status, such as 429 with Retry-After for an overloaded key
app.MapMesh(); // serves the HTTP API, the metrics and the dashboard under /mesh
app.MapHealthChecks("/health");
app.MapGet("/counts/{name}", (string name, IMesh mesh, CancellationToken aborted) => mesh.Get<ICounter>(name).Show(aborted));
app.Run();
