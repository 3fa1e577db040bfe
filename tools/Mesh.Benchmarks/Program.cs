using Mesh.Benchmarks.Cli;

// Every node uses the recommended defaults, in this process and in those that it starts. MESH_DEFAULTS=none measures without them.
Environment.SetEnvironmentVariable("MESH_DEFAULTS", Environment.GetEnvironmentVariable("MESH_DEFAULTS") ?? nameof(Mesh.MeshDefaults.V1_9));

return await BenchmarksCommandLine.RunAsync(args);
