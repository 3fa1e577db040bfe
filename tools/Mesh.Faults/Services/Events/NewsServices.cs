namespace Mesh.Faults.Services;

/// <summary>The services that publish and take events. A node that has them runs topics, too, so only their own row adds them.</summary>
internal static class NewsServices
{
    /// <summary>A node has them if this variable is set.</summary>
    internal const string Variable = "MESH_FAULTS_NEWS";

    internal static void AddTo(MeshBuilder mesh)
    {
        if (Environment.GetEnvironmentVariable(Variable) is { Length: > 0 })
        {
            mesh.AddService<INewsroom, NewsroomService>()
                .AddService<INewsReader, NewsReaderService>()
                .AddService<INewsCounter, NewsCounterService>()
                .AddService<INewsArchive, NewsArchiveService>();
        }
    }
}
