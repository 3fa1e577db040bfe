namespace Mesh.Services;

/// <summary>Marks a service class that handles one request at a time for each key.</summary>
internal interface IKeyedService;
